#include "broker/config/startup/variables.h"

#include <fmt/format.h>
#include <algorithm>
#include <map>
#include <optional>

#include "base/text.h"

namespace faultline::startup {
namespace {

/// The variables, without KAFKA_, that have a meaning but are no setting.
constexpr std::string_view script_variables =
    "OPTS, CREATE_TOPICS, CREATE_TOPICS_SEPARATOR, INITIAL_CONTROLLERS, KRAFT_CLUSTER_ID, "
    "SSL_KEYSTORE_FILENAME, SSL_KEYSTORE_CREDENTIALS, SSL_KEY_CREDENTIALS, "
    "SSL_TRUSTSTORE_FILENAME, SSL_TRUSTSTORE_CREDENTIALS, CERTIFICATE_PASSWORD, TLS_TYPE, "
    "TLS_CLIENT_AUTH, TLS_TRUSTSTORE_FILE, CLIENT_USERS, CLIENT_PASSWORDS, BROKER_USER, "
    "BROKER_PASSWORD, INTER_BROKER_USER, INTER_BROKER_PASSWORD, CONTROLLER_USER, "
    "CONTROLLER_PASSWORD, ZOOKEEPER_PROTOCOL";

bool is_script_variable(std::string_view name) {
  const bool is_client_auth = name.starts_with("TLS_") && name.ends_with("_CLIENT_AUTH");
  return is_listed(script_variables, name) || is_client_auth || name.ends_with("_COMMAND");
}

bool is_for_java(std::string_view name) {
  return name.ends_with("_OPTS") || name.starts_with("JMX_") ||
         name.find("LOG4J") != std::string_view::npos ||
         is_listed("VERSION, HOME, DEBUG, ENABLE_KRAFT", name);
}

/// Kubernetes and Docker's links describe a service called "kafka" in such variables.
bool is_service_link(std::string_view name, std::string_view value) {
  const bool is_part_of_port =
      name.ends_with("_TCP_ADDR") || name.ends_with("_TCP_PORT") || name.ends_with("_TCP_PROTO");
  return value.starts_with("tcp://") || is_part_of_port || name.ends_with("SERVICE_HOST") ||
         name.find("SERVICE_PORT") != std::string_view::npos;
}

/// The images write a value into a properties file, so its backslashes are escapes.
std::string value_of_variable(const std::string& text) {
  std::string line = "value=";
  bool is_escaped = false;
  for (const char letter : text) {
    line += letter == '\n' && !is_escaped ? std::string("\\n") : std::string(1, letter);
    is_escaped = letter == '\\' && !is_escaped;
  }
  return settings_in_file("", line)->value("value");
}

/// Compose sets a variable to an empty text if its source is unset, so that usually means nothing.
bool may_be_empty(std::string_view key) {
  return key.ends_with("ssl.endpoint.identification.algorithm") || key == "super.users";
}

/// Turns ID@HOST:PORT:DIRECTORY,... into ID@HOST:PORT,...
std::string without_directory_ids(const std::string& controllers) {
  std::string voters;
  for (const std::string& one : words_in(controllers, ","))
    voters += (voters.empty() ? "" : ",") + one.substr(0, one.rfind(':'));
  return voters;
}

std::optional<FirstTopic> parse_first_topic(std::string_view text) {
  std::vector<std::string_view> parts = list_items(text, ":");
  if (parts.size() > 4) return std::nullopt;
  parts.resize(4);
  const auto partitions = integer_value<std::int32_t>(parts[1].empty() ? "-1" : parts[1]);
  const auto replicas = integer_value<std::int16_t>(parts[2].empty() ? "-1" : parts[2]);
  if (!partitions || !replicas || *replicas == 0) return std::nullopt;
  return FirstTopic{std::string(parts[0]), *partitions, *replicas, std::string(parts[3])};
}

}  // namespace

Result<> read_file_variables(Machine& machine) {
  const auto given = machine.variables;
  for (const auto& [name, path] : given) {
    if (!name.ends_with("_FILE") || path.empty()) continue;
    const std::string target = name.substr(0, name.rfind('_'));
    const bool is_of_script =
        target.starts_with("KAFKA_") && is_script_variable(target.substr(target.find('_') + 1));
    if (!is_of_script && !target.starts_with("KAFKA_CFG_")) continue;

    const Result<std::string> content = machine.read_file(path);
    if (!content)
      return Error(Errc::invalid_argument, name + ": cannot read the file that it names");
    machine.variables[target] = *content;
    machine.variables.erase(name);
  }
  return {};
}

std::optional<VariableKey> key_of_variable(std::string_view variable, std::string_view value) {
  if (!variable.starts_with("KAFKA_")) return std::nullopt;
  const bool has_long_prefix = variable.starts_with("KAFKA_CFG_");
  const std::string_view name =
      variable.substr(std::string_view(has_long_prefix ? "KAFKA_CFG_" : "KAFKA_").size());
  if (name.starts_with("CFG_") || is_for_java(name) || is_service_link(name, value))
    return std::nullopt;
  if (!has_long_prefix && is_script_variable(name)) return std::nullopt;

  const std::string dotted = replaced(in_lower_case(name), "_", ".");
  // The shorter prefix wins, as in Bitnami's image.
  return VariableKey{replaced(replaced(dotted, "...", "-"), "..", "_"), has_long_prefix ? 0 : 1};
}

void add_variables(SettingList& settings, const Machine& machine,
                   std::vector<std::string>& warnings) {
  std::multimap<int, Setting> ranked;
  for (const auto& [variable, text] : machine.variables) {
    if (const std::optional<VariableKey> named = key_of_variable(variable, text))
      ranked.emplace(named->rank, Setting{named->key, value_of_variable(trimmed(text)), variable});
  }
  for (auto& [rank, setting] : ranked) {
    if (setting.value.empty() && !may_be_empty(setting.key)) continue;
    // The list treats the two keys as one, but in Kafka log.dirs wins over log.dir.
    const Setting* directories = settings.find("log.dirs");
    if (setting.key == "log.dir" && directories != nullptr && directories->key == "log.dirs") {
      warnings.push_back(setting.origin +
                         " has no effect, because log.dirs is set: use KAFKA_LOG_DIRS");
      continue;
    }
    settings.set(std::move(setting));
  }

  for (const char* name : {"KAFKA_KRAFT_CLUSTER_ID", "CLUSTER_ID"}) {
    if (!machine.variable(name).empty()) settings.set({"cluster.id", machine.variable(name), name});
  }
  const std::string voters = without_directory_ids(machine.variable("KAFKA_INITIAL_CONTROLLERS"));
  if (!voters.empty())
    settings.set({"controller.quorum.voters", voters, "KAFKA_INITIAL_CONTROLLERS"});
  if (machine.variable("KAFKA_ZOOKEEPER_PROTOCOL").ends_with("SSL"))
    settings.set({"zookeeper.ssl.client.enable", "true", "KAFKA_ZOOKEEPER_PROTOCOL"});
  if (machine.variable("KAFKA_ZOOKEEPER_PROTOCOL") == "SASL")
    warnings.emplace_back(
        "KAFKA_ZOOKEEPER_PROTOCOL: the broker does not log in to ZooKeeper, and stops if it is "
        "refused there");
}

std::vector<FirstTopic> first_topics_of(const Machine& machine,
                                        std::vector<std::string>& warnings) {
  // The list passes through a shell there, which removes quotes and reads $'\n' as a line break.
  const auto own = machine.variables.find("KAFKA_CREATE_TOPICS_SEPARATOR");
  const std::string separators =
      own == machine.variables.end() ? "," : replaced(own->second, "\\n", "");
  const std::string list =
      replaced(replaced(machine.variable("KAFKA_CREATE_TOPICS"), "\"", ""), "'", "");

  std::vector<FirstTopic> topics;
  for (const std::string& entry : words_in(list, separators + "\n")) {
    const std::optional<FirstTopic> topic = parse_first_topic(entry);
    if (!topic) {
      warnings.push_back(fmt::format(
          "KAFKA_CREATE_TOPICS: expected NAME:PARTITIONS:REPLICAS[:POLICY], got '{}'", entry));
    } else if (std::ranges::count(topics, topic->name, &FirstTopic::name) == 0) {
      topics.push_back(*topic);
    }
  }
  return topics;
}

}  // namespace faultline::startup
