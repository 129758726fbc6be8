#include "harness/systems/broker/assess/input/helm.h"

#include <algorithm>

#include "base/text.h"
#include "harness/systems/broker/assess/input/containers.h"

namespace faultline::harness::assess {
namespace {

// Each of these keys holds broker settings as a map, a list of variables, or the text of a
// properties file.
constexpr std::string_view keys_with_settings =
    "config extraConfig extraConfigYaml overrideConfiguration configurationOverrides extraEnvVars "
    "customEnv envOverrides env";
constexpr std::string_view signs_of_chart =
    "replicaCount extraConfig extraConfigYaml overrideConfiguration configurationOverrides "
    "extraEnvVars provisioning defaultReplicationFactor";

// In a larger chart, Kafka's values are nested under the name of the Kafka chart.
const YamlNode& kafka_values(const YamlNode& document) {
  for (const char* key : {"kafka", "cp-kafka"}) {
    if (!document[key].children.empty()) return document[key];
  }
  return document;
}

Result<> add_server_values(std::string_view name, SettingsFile& file, const YamlNode& values,
                           int precedence) {
  const std::size_t before = file.statements.size();
  for (const YamlNode& value : values.children) {
    if (is_among(value.key, "existingConfigmap extraEnvVarsCM") && !value.text.empty())
      return problem_at(name, value.line,
                        "the brokers take their settings from this ConfigMap. Give that instead");
    if (is_among(value.key, keys_with_settings)) add_settings(file, value, Scope::broker);

    // Bitnami's old chart has names such as defaultReplicationFactor, and writes an underscore
    // before large numbers.
    const Setting* setting = find_setting_loosely(Scope::broker, value.key);
    if (setting == nullptr || value.text.empty()) continue;
    const std::string number = value.text.substr(value.text.starts_with('_') ? 1 : 0);
    file.statements.push_back({Scope::broker, std::string(setting->name), number, value.line,
                               /*topic=*/"", /*precedence=*/-1});
  }

  for (std::size_t i = before; i < file.statements.size(); ++i)
    file.statements[i].precedence += precedence;
  file.has_ephemeral_storage =
      file.has_ephemeral_storage || values["persistence"]["enabled"].text == "false";
  return {};
}

Result<> count_servers(std::string_view name, SettingsFile& file, const YamlNode& values) {
  const YamlNode& controller = values["controller"];
  if (!controller.exists() && !values["broker"].exists()) {
    for (const char* key : {"replicas", "brokers", "replicaCount"})
      file.brokers = TRY(count_in(name, values[key], file.brokers));
    return {};
  }

  // Bitnami's controllers are brokers too, and there are three of them by default.
  file.controllers = TRY(count_in(name, controller["replicaCount"], 3));
  file.brokers = TRY(count_in(name, values["broker"]["replicaCount"], 0));
  if (controller["controllerOnly"].text == "true" || file.controllers == 0) return {};
  file.brokers += file.controllers;
  file.statements.push_back({Scope::broker, "process.roles", "broker,controller", /*line=*/0,
                             /*topic=*/"", /*precedence=*/-2});
  return {};
}

void add_provisioned_topics(SettingsFile& file, const YamlNode& topics, const YamlNode& defaults) {
  for (const YamlNode& topic : topics.children) {
    const std::string& name = topic["name"].text;
    const auto own_or_default = [&](const char* key, const char* default_key) -> const YamlNode& {
      return topic[key].exists() ? topic[key] : defaults[default_key];
    };
    add_topic_setting(file, name, "partitions", own_or_default("partitions", "numPartitions"));
    add_topic_setting(file, name, "replication.factor",
                      own_or_default("replicationFactor", "replicationFactor"));
    // Bitnami's chart sets a replication factor even if the values file does not.
    if (defaults.exists())
      file.statements.push_back({Scope::topic, "replication.factor", "1", 0, name, -1});
    add_settings(file, topic["config"], Scope::topic, name);
  }
}

}  // namespace

bool is_helm_values(const YamlNode& document) {
  const YamlNode& values = kafka_values(document);
  const auto is_sign = [](const YamlNode& value) { return is_among(value.key, signs_of_chart); };
  return std::ranges::any_of(values.children, is_sign) ||
         std::ranges::any_of(values["controller"].children, is_sign) ||
         std::ranges::any_of(values["broker"].children, is_sign);
}

Result<SettingsFile> read_helm_values(std::string_view name, const YamlNode& document) {
  const YamlNode& values = kafka_values(document);
  SettingsFile file{"Helm"};
  TRY(count_servers(name, file, values));
  TRY(add_server_values(name, file, values, 0));
  TRY(add_server_values(name, file, values["controller"], 2));
  TRY(add_server_values(name, file, values["broker"], 4));

  const YamlNode& provisioning = values["provisioning"];
  if (provisioning["enabled"].text != "false")
    add_provisioned_topics(file, provisioning["topics"], provisioning);
  add_provisioned_topics(file, values["topics"], {});

  const bool has_zookeeper =
      values["zookeeper"]["enabled"].text == "true" || document["cp-zookeeper"].exists();
  const bool has_old_image =
      is_image_before_kafka_4("kafka:" + values["image"]["tag"].text) ||
      is_image_before_kafka_4(values["image"].text + ":" + values["imageTag"].text);
  file.is_before_kafka_4 = has_zookeeper || has_old_image;
  return file;
}

}  // namespace faultline::harness::assess
