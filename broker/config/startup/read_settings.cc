#include "broker/config/startup/read_settings.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "broker/config/kafka_keys.h"
#include "broker/config/startup/addresses.h"
#include "broker/config/startup/credentials.h"
#include "broker/config/startup/kafka_values.h"
#include "broker/config/startup/providers.h"
#include "broker/config/startup/variables.h"

namespace faultline::startup {
namespace {

/// If several keys name the same setting, an option wins, and otherwise the key with the finest
/// unit. Settings are applied in the order of this number.
std::int64_t precedence_of(const Setting& setting) {
  if (setting.origin.starts_with("--")) return 0;
  for (const TopicDefaultKey& alias : topic_default_keys()) {
    if (alias.broker_key == setting.key) return -alias.scale;
  }
  return -1;
}

Result<> apply_setting(BrokerConfig& config, const Setting& setting) {
  if (setting.is_provided) config.provided_keys.emplace(usual_key(setting.key));
  if (config.in_container) TRY(refuse_security_plugin(setting.key, setting.value));
  const Result<> set = set_property(config, setting.key, setting.value);
  if (set) return {};

  if (config.in_container && !is_known_key(setting.key)) {
    TRY(refuse_protection(setting.key, setting.value));
    config.warnings.push_back(setting.origin + " is ignored: " + set.error().detail);
    return {};
  }
  const std::string detail = set.error().detail;
  return Error(Errc::invalid_argument,
               setting.is_provided ? detail.substr(0, detail.find(", got '")) : detail);
}

}  // namespace

Result<> apply_settings(BrokerConfig& config, const std::vector<Setting>& settings,
                        std::vector<std::string> errors) {
  std::multimap<std::int64_t, const Setting*> ordered;
  for (const Setting& setting : settings) ordered.emplace(precedence_of(setting), &setting);
  for (const auto& [precedence, setting] : ordered) {
    if (const Result<> applied = apply_setting(config, *setting); !applied)
      errors.push_back((setting->origin.empty() ? "" : setting->origin + ": ") +
                       applied.error().detail);
  }
  if (errors.empty()) return {};
  return Error(Errc::invalid_argument, fmt::format("{}", fmt::join(errors, "\n")));
}

Result<BrokerConfig> read_settings(Sources sources) {
  BrokerConfig config;
  config.in_container = sources.in_container;
  config.host_name = sources.host_name;

  SettingList settings = std::move(sources.file);
  if (config.in_container) {
    TRY(read_file_variables(sources.machine));
    add_variables(settings, sources.machine, config.warnings);
  }
  for (const Setting& option : sources.options) settings.set(option);
  std::vector<std::string> errors = resolve_providers(settings, sources.machine, config.warnings);

  if (config.in_container) {
    for (Setting& setting : settings.all()) adapt_value(setting, config.warnings);
    complete_addresses(settings, config);
    if (const Result<> added = add_credentials(settings, sources.machine, config); !added)
      errors.push_back(added.error().detail);
    config.first_topics = first_topics_of(sources.machine, config.warnings);
  }

  TRY(apply_settings(config, settings.all(), std::move(errors)));
  for (const Setting& setting : settings.all()) config.stated_keys.emplace(usual_key(setting.key));
  if (config.in_container) adapt_limits(settings, config);
  return config;
}

Error without_provided_value(const BrokerConfig& config, Error error) {
  const std::string key = error.detail.substr(0, error.detail.find(':'));
  if (config.provided_keys.contains(key))
    error.detail =
        key + ": its provider's value cannot be used. To see why, set it without a provider";
  return error;
}

}  // namespace faultline::startup
