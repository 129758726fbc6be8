#include "app/project/compose.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>

#include "base/shell_quote.h"
#include "base/text.h"
#include "harness/systems/broker/assess/input/yaml.h"

namespace faultline::harness {
namespace {

using assess::YamlNode;
using FilePath = std::filesystem::path;

// Each `include` and each `extends` counts, so this also ends a cycle.
constexpr int references_max = 500;
constexpr int reference_depth_max = 16;

/// Returns the items of a sequence or a map, or the one scalar that may stand for a list.
std::vector<YamlNode> yaml_items(const YamlNode& node) {
  return node.text.empty() ? node.children : std::vector{node};
}

/// Where a node comes from.
struct ComposeSource {
  std::string file;
  FilePath folder;  // Relative paths begin here.
  Variables variables;
  int depth = 0;

  std::string place_of(const YamlNode& node) const {
    return fmt::format("{}:{}", file, std::max<std::size_t>(node.line, 1));
  }
  Error problem(const YamlNode& node, const std::string& message) const {
    return {Errc::invalid_argument, place_of(node) + ": " + message};
  }
  FilePath path_to(const std::string& name) const { return (folder / name).lexically_normal(); }
};

class ComposeReader {
 public:
  explicit ComposeReader(const ReadFile& read) : read_(read) {}

  /// Reads the files of the project, or of one `include`. Their paths begin at the first one.
  Result<> read_files(const std::vector<std::string>& files, Variables variables,
                      std::vector<std::string> dotenv, int depth) {
    const FilePath folder = FilePath(files.front()).parent_path();
    if (dotenv.empty()) dotenv = {(folder / ".env").lexically_normal()};
    for (auto file = dotenv.rbegin(); file != dotenv.rend(); ++file) {
      const std::optional<std::string> text = read_(*file);
      if (!text) continue;
      variables.merge(TRY(parse_env_file(*file, *text, variables)));
      if (std::ranges::count(project_.dotenv, *file) == 0)
        project_.dotenv.insert(project_.dotenv.begin(), *file);
    }
    project_.variables.insert(variables.begin(), variables.end());

    for (const std::string& file : files) {
      const ComposeSource source{file, folder, variables, depth};
      const YamlNode root = TRY(load(file));
      project_.files.push_back(file);
      if (!root["services"].exists() && !root["include"].exists())
        return source.problem(root, "this is no Compose file, because it has no `services`");

      for (const YamlNode& item : yaml_items(root["include"])) TRY(include(item, source));
      for (const YamlNode& node : root["services"].children) {
        if (node.key.empty() || !node.text.empty())
          return source.problem(node, "expected the name of a service, and then its keys");
        if (node.tag == "!reset" || node.tag == "!override")
          std::erase_if(project_.services, [&](const auto& one) { return one.name == node.key; });
        if (node.tag != "!reset") TRY(apply(node, root, source, service_named(node, source)));
      }
    }
    return {};
  }

  Result<ComposeProject> finish() && {
    for (ComposeService& service : project_.services) {
      if (service.image.empty() && service.dockerfile.empty())
        return Error(Errc::invalid_argument,
                     fmt::format("{}: the service '{}' has neither `image` nor `build`. If this "
                                 "file overrides another one, name both with --compose",
                                 service.place, service.name));
      for (const std::string& link : links_) {
        if (link.starts_with(service.name + ":"))
          service.hosts.insert(link.substr(service.name.size() + 1));
      }
      for (const std::string& file : service.env_files) {
        Variables known = project_.variables;
        known.insert(service.values.begin(), service.values.end());
        for (const auto& [name, value] : TRY(parse_env_file(file, read_(file).value_or(""), known)))
          std::tie(service.values[name], service.origins[name]) = std::pair(value, file);
      }
      for (const ComposeVariable& variable : service.environment) {
        service.values[variable.name] = variable.value;
        service.origins.erase(variable.name);
      }
    }
    return std::move(project_);
  }

 private:
  Result<YamlNode> load(const std::string& file) const {
    const std::optional<std::string> text = read_(file);
    if (!text) return Error(Errc::invalid_argument, file + ": there is no such file");
    std::vector<YamlNode> documents = TRY(assess::parse_yaml(file, *text));
    return documents.empty() ? YamlNode() : std::move(documents.front());
  }

  ComposeService& service_named(const YamlNode& node, const ComposeSource& source) {
    const auto found = std::ranges::find(project_.services, node.key, &ComposeService::name);
    if (found != project_.services.end()) return *found;
    // The library gives a map the line of its first key.
    const std::size_t line =
        node.children.empty() ? node.line : std::max<std::size_t>(node.line, 2) - 1;
    return project_.services.emplace_back(ComposeService{
        .name = node.key, .place = fmt::format("{}:{}", source.file, line), .hosts = {node.key}});
  }

  void warn(std::string text) {
    if (std::ranges::count(project_.warnings, text) == 0)
      project_.warnings.push_back(std::move(text));
  }

  Result<std::string> filled(const YamlNode& node, std::string_view text,
                             const ComposeSource& source) {
    std::set<std::string> unset;
    Result<std::string> value = interpolate(text, source.variables, &unset);
    if (!value) return source.problem(node, value.error().detail);
    for (const std::string& name : unset) {
      if (unset_.insert(name).second)
        warn(fmt::format("{}: {} is not set, so it is empty", source.place_of(node), name));
    }
    return value;
  }

  Result<std::string> text_of(const YamlNode& node, const ComposeSource& source) {
    return filled(node, node.text, source);
  }

  /// Returns the files that an `include` or an `extends` names.
  Result<std::vector<std::string>> files_in(const YamlNode& node, const ComposeSource& source) {
    std::vector<std::string> files;
    for (const YamlNode& item : yaml_items(node)) {
      files.push_back(source.path_to(TRY(text_of(item, source))));
      if (!read_(files.back())) return source.problem(item, "there is no file " + files.back());
    }
    return files;
  }

  Result<> count_reference(const YamlNode& node, const ComposeSource& source) {
    if (++references_ <= references_max && source.depth < reference_depth_max) return {};
    return source.problem(node, "the files or services refer to each other in a cycle");
  }

  Result<> include(const YamlNode& item, const ComposeSource& source) {
    TRY(count_reference(item, source));
    const std::vector<std::string> files =
        TRY(files_in(item.text.empty() ? item["path"] : item, source));
    if (files.empty()) return source.problem(item, "include: expected a path");
    return read_files(files, source.variables, TRY(files_in(item["env_file"], source)),
                      source.depth + 1);
  }

  Result<> extend(const YamlNode& node, const YamlNode& root, const ComposeSource& source,
                  ComposeService& service) {
    TRY(count_reference(node, source));
    ComposeSource other = source;
    ++other.depth;
    std::optional<YamlNode> other_root;
    for (const std::string& file : TRY(files_in(node["file"], source))) {
      other_root = TRY(load(file));
      other.file = file;
      other.folder = FilePath(file).parent_path();
    }

    const std::string name = TRY(text_of(node.text.empty() ? node["service"] : node, source));
    const YamlNode& its_root = other_root ? *other_root : root;
    const YamlNode& base = its_root["services"][name];
    if (name.empty() || !base.exists())
      return source.problem(node, fmt::format("extends: {} has no service '{}'", other.file, name));
    return apply(base, its_root, other, service);
  }

  /// Merges one definition of a service into what the earlier ones have said.
  Result<> apply(const YamlNode& node, const YamlNode& root, const ComposeSource& source,
                 ComposeService& service) {
    if (node["extends"].exists()) TRY(extend(node["extends"], root, source, service));
    for (const YamlNode& member : node.children) {
      if (member.tag == "!reset" || member.tag == "!override") forget(member.key, service);
      if (member.tag != "!reset") TRY(apply_key(member, source, service));
    }
    return {};
  }

  static void forget(const std::string& key, ComposeService& service) {
    if (key == "image") service.image.clear();
    if (key == "build") service.dockerfile.clear();
    if (key == "command") service.command = service.raw_command = "";
    if (key == "ports") service.ports.clear();
    if (key == "environment") service.environment.clear();
    if (key == "env_file") service.env_files.clear();
    if (key == "volumes") service.mounts.clear();
    if (key == "profiles") service.profiles.clear();
    if (key == "depends_on") service.dependencies.clear();
    if (key == "deploy" || key == "scale") service.replicas = 1;
    service.ignored_keys.erase(key);
  }

  /// Reads the keys that say how Docker runs the service.
  Result<> apply_runtime_key(const YamlNode& node, const ComposeSource& source,
                             ComposeService& service) {
    // These are carried over or reported elsewhere, or no program can notice them.
    static const RE2 covered(
        "image|build|hostname|container_name|working_dir|command|entrypoint|environment|env_file|"
        "ports|expose|volumes|profiles|depends_on|links|secrets|configs|networks|extends|scale|"
        "deploy|extra_hosts|labels|logging|platform|pull_policy|x-.*");
    if (!RE2::FullMatch(node.key, covered)) service.ignored_keys.insert(node.key);
    if (node.key == "network_mode") service.has_host_network = node.text == "host";

    if (node.key == "scale" || (node.key == "deploy" && node["replicas"].exists())) {
      const std::string count = TRY(text_of(node.key == "scale" ? node : node["replicas"], source));
      service.replicas = integer_value<int>(count.empty() ? "1" : count).value_or(-1);
      if (service.replicas < 0) return source.problem(node, "expected a number of replicas");
    }
    for (const YamlNode& item : yaml_items(node)) {
      if (node.key == "deploy" && item.key != "replicas" && item.key != "mode")
        service.ignored_keys.insert("deploy." + item.key);
      if (node.key != "extra_hosts") continue;
      const std::string entry = item.key.empty() ? item.text : item.key + ":" + item.text;
      if (std::string name; RE2::FullMatch(entry, R"(([\w.-]+)[:=]host-gateway)", &name)) {
        service.docker_hosts.insert(name);
      } else {
        service.ignored_keys.insert(node.key);
      }
    }
    return {};
  }

  Result<> apply_key(const YamlNode& node, const ComposeSource& source, ComposeService& service) {
    TRY(apply_runtime_key(node, source, service));
    const std::string& key = node.key;
    if (key == "image") service.image = TRY(text_of(node, source));
    if (key == "hostname" || key == "container_name")
      service.hosts.insert(TRY(text_of(node, source)));
    if (key == "working_dir") service.working_directory = TRY(text_of(node, source));
    if (key == "build") {
      const std::string name = TRY(text_of(node["dockerfile"], source));
      service.stage = TRY(text_of(node["target"], source));
      service.context =
          source.path_to(TRY(text_of(node.text.empty() ? node["context"] : node, source)));
      service.dockerfile =
          (service.context / (name.empty() ? "Dockerfile" : name)).lexically_normal();
    }
    if (key == "command" || key == "entrypoint") {
      std::string& words = key == "command" ? service.command : service.entrypoint;
      words.clear();
      std::string& raw = key == "command" ? service.raw_command : service.raw_entrypoint;
      raw.clear();
      // A script often has a shell's variables in it, which Compose would only warn about.
      for (const YamlNode& word : yaml_items(node)) {
        const Result<std::string> text = interpolate(word.text, source.variables);
        const std::string plain = text ? *text : word.text;
        words += (node.text.empty() ? shell_quote(plain) : plain) + " ";
        raw += (node.text.empty() ? shell_quote(word.text) : word.text) + " ";
      }
    }

    for (const YamlNode& item : yaml_items(node)) {
      if (key == "environment") TRY(add_variable(item, source, service));
      if (key == "env_file") TRY(add_env_file(item, source, service));
      if (key == "ports" || key == "expose") TRY(add_port(item, source, service));
      if (key == "volumes") TRY(add_mount(item, source, service));
      if (key == "profiles") service.profiles.insert(TRY(text_of(item, source)));
      if (key == "depends_on") service.dependencies.insert(item.key.empty() ? item.text : item.key);
      if (key == "depends_on" && item["condition"].text == "service_completed_successfully")
        service.awaited_jobs.insert(item.key);
      if (key == "links") links_.push_back(TRY(text_of(item, source)));
      if (key == "secrets" || key == "configs")
        warn(fmt::format("{}: the `{}` of '{}' are not mounted", source.place_of(node), key,
                         service.name));
      if (key != "networks") continue;
      for (const YamlNode& alias : item["aliases"].children)
        service.hosts.insert(TRY(text_of(alias, source)));
    }
    return {};
  }

  Result<> add_variable(const YamlNode& item, const ComposeSource& source,
                        ComposeService& service) {
    ComposeVariable variable{item.key, item.is_null ? std::nullopt : std::optional(item.text)};
    if (!item.children.empty())
      return source.problem(item, "environment: expected NAME: VALUE, or NAME=VALUE");
    if (item.key.empty()) {
      const std::size_t equals = item.text.find('=');
      variable = {TRY(filled(item, item.text.substr(0, equals), source)), std::nullopt};
      if (equals != std::string::npos) variable.text = item.text.substr(equals + 1);
    }

    std::erase_if(service.environment, [&](const auto& one) { return one.name == variable.name; });
    if (item.tag == "!reset" || variable.name.empty()) return {};
    if (variable.text) variable.value = TRY(filled(item, *variable.text, source));
    if (!variable.text && source.variables.contains(variable.name))
      variable.value = source.variables.at(variable.name);
    service.environment.push_back(std::move(variable));
    return {};
  }

  // Many repositories leave such a file to each developer, and the servers can still be read.
  Result<> add_env_file(const YamlNode& item, const ComposeSource& source,
                        ComposeService& service) {
    const std::string file =
        source.path_to(TRY(text_of(item.text.empty() ? item["path"] : item, source)));
    if (item["format"].text == "raw")
      warn(fmt::format("{}: {} is read in the usual format, with its quotes and variables",
                       source.place_of(item), file));
    if (read_(file)) {
      service.env_files.push_back(file);
    } else if (item["required"].text != "false") {
      warn(fmt::format("{}: the env_file {} of '{}' does not exist", source.place_of(item), file,
                       service.name));
    }
    return {};
  }

  // Of a range of ports, only the first one is kept.
  Result<> add_port(const YamlNode& item, const ComposeSource& source, ComposeService& service) {
    static const RE2 form(R"((?:.*?:)??(?:(\d*)(?:-\d+)?:)?(\d*)(?:-\d+)?(?:/\w+)?)");
    std::string published = TRY(text_of(item["published"], source));
    std::string target = TRY(text_of(item["target"], source));
    if (!item.text.empty() &&
        !RE2::FullMatch(TRY(text_of(item, source)), form, &published, &target))
      return source.problem(item, "ports: expected [[ADDRESS:]PUBLISHED:]TARGET");

    const ComposePort port{
        integer_value<std::uint16_t>(published.substr(0, published.find('-'))).value_or(0),
        integer_value<std::uint16_t>(target).value_or(0)};
    if (port.target != 0) service.ports.push_back(port);
    return {};
  }

  // A named volume starts empty, so only the folders and files of the project matter.
  Result<> add_mount(const YamlNode& item, const ComposeSource& source, ComposeService& service) {
    std::string from = TRY(text_of(item["source"], source));
    std::string to = TRY(text_of(item["target"], source));
    const std::string text = TRY(text_of(item, source));
    if (const std::vector<std::string_view> parts = list_items(text, ":"); parts.size() > 1)
      std::tie(from, to) = std::pair(parts[0], parts[1]);

    if (to.size() > 1 && to.ends_with('/')) to.pop_back();
    service.mounts.erase(to);
    if (from.starts_with('.') || from.starts_with('/') || item["type"].text == "bind")
      service.mounts[to] = source.path_to(from);
    return {};
  }

  const ReadFile& read_;
  ComposeProject project_;
  std::set<std::string> unset_;
  std::vector<std::string> links_;  // Each is SERVICE or SERVICE:ALIAS.
  int references_ = 0;
};

}  // namespace

std::vector<std::string> compose_files_in(const FilePath& folder, const ReadFile& read) {
  std::vector<std::string> files;
  for (const char* infix : {"", ".override"}) {
    const std::size_t found = files.size();
    for (const char* name :
         {"compose{}.yaml", "compose{}.yml", "docker-compose{}.yaml", "docker-compose{}.yml"}) {
      const FilePath path = (folder / fmt::format(fmt::runtime(name), infix)).lexically_normal();
      if (files.size() == found && read(path)) files.push_back(path);
    }
    if (files.empty()) break;
  }
  return files;
}

Result<ComposeProject> read_compose(const std::vector<std::string>& files, const Variables& shell,
                                    const ReadFile& read) {
  ComposeReader reader(read);
  TRY(reader.read_files(files, shell, {}, 0));
  return std::move(reader).finish();
}

}  // namespace faultline::harness
