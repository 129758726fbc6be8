#include "broker/config/startup/providers.h"

#include <fmt/format.h>
#include <algorithm>

#include "base/properties.h"
#include "base/regex.h"

namespace faultline::startup {
namespace {

/// ${PROVIDER:KEY} or ${PROVIDER:PATH:KEY}
struct Placeholder {
  std::string provider;
  std::string path;
  std::string key;
};

/// `text` is what stands between the braces. The provider is empty if it has no colon.
Placeholder placeholder_of(const std::string& text) {
  const std::size_t first = text.find(':');
  if (first == std::string::npos) return {};
  const std::size_t second = text.find(':', first + 1);
  if (second == std::string::npos) return {text.substr(0, first), "", text.substr(first + 1)};
  return {text.substr(0, first), text.substr(first + 1, second - first - 1),
          text.substr(second + 1)};
}

Error unresolved(std::string why) { return {Errc::invalid_argument, std::move(why)}; }

Result<std::string> allowed_variable(const Machine& machine, const std::string& name,
                                     const std::string& pattern) {
  const Result<Regex> allowed = Regex::compile(pattern);
  if (!allowed) return unresolved("allowlist.pattern: " + allowed.error().detail);
  if (!allowed->matches(name)) return unresolved("allowlist.pattern excludes " + name);
  if (!machine.variables.contains(name)) return unresolved("the variable " + name + " is not set");
  return machine.variable(name);
}

Result<std::string> allowed_file(const Machine& machine, const std::string& path,
                                 const std::string& allowed_paths) {
  const auto contains_file = [whole = path + "/"](const std::string& allowed) {
    return whole.find("/../") == std::string::npos &&
           whole.starts_with(allowed.ends_with('/') ? allowed : allowed + "/");
  };
  if (!allowed_paths.empty() && std::ranges::none_of(words_in(allowed_paths, ","), contains_file))
    return unresolved("allowed.paths excludes " + path);
  return machine.read_file(path);
}

Result<std::string> provide(const Placeholder& wanted, const SettingList& settings,
                            const Machine& machine) {
  const std::string prefix = "config.providers." + wanted.provider;
  const auto is_class = [&](const std::string& name) {
    return settings.value(prefix + ".class") == "org.apache.kafka.common.config.provider." + name;
  };
  if (is_class("EnvVarConfigProvider"))
    return allowed_variable(machine, wanted.key,
                            settings.value(prefix + ".param.allowlist.pattern", ".*"));

  const std::string paths = settings.value(prefix + ".param.allowed.paths");
  if (is_class("DirectoryConfigProvider")) {
    if (wanted.path.empty() || wanted.key.find('/') != std::string::npos)
      return unresolved("expected ${PROVIDER:DIRECTORY:FILE}");
    return trimmed(TRY(allowed_file(machine, wanted.path + "/" + wanted.key, paths)));
  }
  if (is_class("FileConfigProvider")) {
    if (wanted.path.empty()) return unresolved("expected ${PROVIDER:FILE:KEY}");
    const std::string text = TRY(allowed_file(machine, wanted.path, paths));
    const std::vector<PropertyPair> pairs = TRY(load_properties(wanted.path, text));
    const auto last =
        std::ranges::find(pairs.rbegin(), pairs.rend(), wanted.key, &PropertyPair::key);
    if (last == pairs.rend()) return unresolved(wanted.path + " has no key " + wanted.key);
    return std::string(java_trimmed(last->value));
  }
  return unresolved(prefix +
                    ".class: expected EnvVarConfigProvider, FileConfigProvider or "
                    "DirectoryConfigProvider of org.apache.kafka.common.config.provider");
}

/// A provided value is not searched for further placeholders.
Result<Setting> with_provided_values(Setting setting, const SettingList& settings,
                                     const Machine& machine, std::vector<std::string>& warnings) {
  std::string& value = setting.value;
  for (std::size_t at = value.find("${"); at != std::string::npos; at = value.find("${", at)) {
    const std::size_t end = value.find('}', at);
    if (end == std::string::npos) break;
    const Placeholder wanted = placeholder_of(value.substr(at + 2, end - at - 2));
    if (!is_listed(settings.value("config.providers"), wanted.provider)) {
      if (!wanted.provider.empty())
        warnings.push_back(
            fmt::format("{}: {}: a placeholder stays as it is, because config.providers does not "
                        "list its provider",
                        setting.origin, setting.key));
      at = end;
      continue;
    }

    const std::string provided = TRY(provide(wanted, settings, machine));
    value.replace(at, end + 1 - at, provided);
    at += provided.size();
    setting.is_provided = true;
  }
  return setting;
}

bool is_provider_key(std::string_view key) {
  if (!key.starts_with("config.providers.")) return key == "config.providers";
  return key.ends_with(".class") || key.ends_with(".param.allowed.paths") ||
         key.ends_with(".param.allowlist.pattern");
}

}  // namespace

std::vector<std::string> resolve_providers(SettingList& settings, const Machine& machine,
                                           std::vector<std::string>& warnings) {
  std::vector<std::string> errors;
  SettingList resolved;
  for (const Setting& setting : settings.all()) {
    if (is_provider_key(setting.key)) continue;
    if (const Result<Setting> one = with_provided_values(setting, settings, machine, warnings)) {
      resolved.set(*one);
    } else {
      errors.push_back(fmt::format("{}: {}: {}", setting.origin, setting.key, one.error().detail));
    }
  }
  settings = std::move(resolved);
  return errors;
}

}  // namespace faultline::startup
