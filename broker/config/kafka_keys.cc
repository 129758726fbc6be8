#include "broker/config/kafka_keys.h"

#include <algorithm>
#include <array>

#include "base/suggest.h"
#include "broker/config/group_config.h"
#include "broker/config/startup/setting_list.h"
#include "broker/config/unapplied_keys.h"
#include "broker/config/value_text.h"

namespace faultline {
namespace {

using startup::is_listed;

template <std::int32_t BrokerConfig::* member>
Result<> set_replica_count(BrokerConfig& config, std::string_view name, ValueText value) {
  config.*member =
      static_cast<std::int32_t>(TRY(config_detail::parse_integer(name, value, 1, INT16_MAX)));
  return {};
}

Result<> limit_flush_interval(BrokerConfig& config, std::string_view name, ValueText value) {
  std::int64_t& flush_ms = config.topic_defaults.flush_ms;
  flush_ms = std::min(flush_ms, TRY(config_detail::parse_integer(name, value, 0, INT64_MAX)));
  return {};
}

constexpr std::array adopted_rows{
    AdoptedKey{"broker.id", "Another name of node.id.", "node.id"},
    AdoptedKey{"log.dir", "Another name of log.dirs.", "log.dirs"},
    AdoptedKey{"controller.quorum.voters", "Another name of controller.quorum.bootstrap.servers.",
               "controller.quorum.bootstrap.servers"},
    AdoptedKey{"config.providers",
               "The providers that replace placeholders in the settings of a start."},
    AdoptedKey{"log.flush.scheduler.interval.ms",
               "The default of log.flush.interval.ms.",
               {},
               limit_flush_interval},
    AdoptedKey{"share.coordinator.state.topic.replication.factor",
               "Share groups wait until __consumer_offsets, which has their state, has this many "
               "replicas. offsets.topic.replication.factor must not be lower.",
               {},
               set_replica_count<&BrokerConfig::share_state_replication_factor>},
    AdoptedKey{"share.coordinator.state.topic.min.isr",
               "The lowest min.insync.replicas with which __consumer_offsets is created. Share "
               "groups are refused while it has a lower one.",
               {},
               set_replica_count<&BrokerConfig::share_state_min_isr>},
};

// The protections and promises among the broker's own keys.
constexpr std::string_view guarding_keys =
    "authorizer.class.name, allow.everyone.if.no.acl.found, listener.security.protocol.map, "
    "max.connections, max.connections.per.ip, max.connection.creation.rate, min.insync.replicas, "
    "default.replication.factor, offsets.topic.replication.factor, "
    "transaction.state.log.replication.factor, transaction.state.log.min.isr";

KeyClass class_of_row(const ForeignKeys& row) {
  return {row.effect, row.reason, row.is_dynamic, &row};
}

template <class Config>
KeyClass class_of_own(const ConfigKey<Config>& key, bool is_dynamic) {
  if (key.has_effect) return {KeyEffect::applied, {}, is_dynamic};
  return {KeyEffect::harmless, key.documentation, is_dynamic};
}

const ConfigKey<TopicConfig>* topic_key_of_default(std::string_view key) {
  const std::span<const TopicDefaultKey> aliases = topic_default_keys();
  const auto alias = std::ranges::find(aliases, key, &TopicDefaultKey::broker_key);
  return alias == aliases.end() ? nullptr : topic_config_table().find(alias->topic_key);
}

/// The rest of a PEM text whose line ends lack their backslashes also reads as keys.
bool may_be_base64(std::string_view key) { return !key.contains('.') && key != in_lower_case(key); }

template <class Config>
std::optional<ConfigType> type_of(const ConfigKey<Config>* key) {
  return key == nullptr ? std::nullopt : std::optional(key->type());
}

/// Returns ConfigType::string for a key whose type is not known.
ConfigType type_of_setting(metadata::ConfigScope scope, std::string_view key) {
  std::optional<ConfigType> type;
  if (scope == metadata::ConfigScope::topic) type = type_of(topic_config_table().find(key));
  if (scope == metadata::ConfigScope::group) type = type_of(group_config_table().find(key));
  if (scope == metadata::ConfigScope::broker) {
    type = type_of(broker_config_table().find(usual_key(key)));
    if (!type) type = type_of(topic_key_of_default(key));
    if (!type) type = type_of(find_security_key(key));
  }
  return type.value_or(ConfigType::string);
}

}  // namespace

std::span<const AdoptedKey> adopted_keys() { return adopted_rows; }

std::string_view usual_key(std::string_view key) {
  for (const AdoptedKey& row : adopted_rows) {
    if (row.name == key && !row.usual_name.empty()) return row.usual_name;
  }
  return key;
}

std::optional<KeyClass> class_of_broker_key(std::string_view key) {
  if (const auto* own = broker_config_table().find(key)) return class_of_own(*own, own->is_dynamic);
  if (const auto* of_topics = topic_key_of_default(key)) return class_of_own(*of_topics, true);
  if (const auto* security = find_security_key(key))
    return class_of_own(*security, is_store_of_listener(key));
  if (std::ranges::count(adopted_rows, key, &AdoptedKey::name) > 0) return KeyClass{};

  const std::string_view name = without_listener_prefix(key);
  if (name != key && is_listed(unapplied_listener_keys().keys, name))
    return class_of_row(unapplied_listener_keys());
  if (name != key && name == "num.network.threads") return class_of_broker_key(name);
  for (const ForeignKeys& row : unapplied_broker_keys()) {
    if (row.keys.contains(name) && is_listed(row.keys, name)) return class_of_row(row);
  }
  return std::nullopt;
}

std::vector<std::string_view> all_broker_keys() {
  std::vector<std::string_view> names = broker_config_table().names();
  for (const TopicDefaultKey& alias : topic_default_keys()) names.push_back(alias.broker_key);
  for (const auto& key : security_settings_table().keys()) names.push_back(key.name);
  for (const AdoptedKey& row : adopted_rows) names.push_back(row.name);
  for (const ForeignKeys& row : unapplied_broker_keys()) {
    for (const std::string_view name : list_items(row.keys)) names.push_back(name);
  }
  return names;
}

Result<KeyClass> accepted_class(std::string_view key, std::string_view value) {
  const std::optional<KeyClass> known = class_of_broker_key(key);
  if (!known && may_be_base64(key))
    return Error(Errc::invalid_argument,
                 "unknown configuration key. If this line continues a value, end the line before "
                 "it with a backslash");
  if (!known) return config_detail::unknown_key(key, all_broker_keys());
  if (known->foreign != nullptr) TRY(known->foreign->check(key, value));
  return *known;
}

bool resembles_protection(std::string_view key, std::string_view value) {
  if (value.empty()) return false;
  if (key.ends_with(".policy.class.name")) return true;

  std::vector<std::string_view> protections = list_items(guarding_keys);
  for (const auto& security : security_settings_table().keys())
    protections.push_back(security.name);
  std::vector<std::string_view> of_listeners{"ssl.client.auth"};
  for (const ForeignKeys& row : unapplied_broker_keys()) {
    if (row.effect != KeyEffect::refused || row.is_usual(value)) continue;
    for (const std::string_view name : list_items(row.keys)) {
      protections.push_back(name);
      of_listeners.push_back(name);
    }
  }

  constexpr std::size_t mistakes_max = 2;
  const std::string_view name = without_listener_prefix(key);
  const auto is_near = [&](std::string_view one) {
    return name.size() <= one.size() + mistakes_max && edit_distance(name, one) <= mistakes_max;
  };
  const auto is_last_part = [&](std::string_view one) { return name != key && key.ends_with(one); };
  return std::ranges::any_of(protections, is_near) ||
         std::ranges::any_of(of_listeners, is_last_part);
}

std::string normal_value(metadata::ConfigScope scope, std::string_view key, std::string_view text) {
  std::string value = startup::trimmed(text);
  if (type_of_setting(scope, key) != ConfigType::string) return plain_value(value);
  if (scope != metadata::ConfigScope::broker) return value;

  const std::string_view name = usual_key(without_listener_prefix(key));
  if (is_listed("ssl.client.auth, group.consumer.migration.policy", name))
    return in_lower_case(value);
  if (name == "group.consumer.assignors") {
    value = startup::replaced(value, "org.apache.kafka.coordinator.group.assignor.", "");
    value = in_lower_case(startup::replaced(value, "Assignor", ""));
  }
  const bool is_list = is_listed(
      "process.roles, controller.quorum.bootstrap.servers, group.consumer.assignors, listeners, "
      "advertised.listeners, listener.security.protocol.map, zookeeper.connect",
      name);
  return is_list ? list_with(startup::replaced(value, "\n", " "), "") : value;
}

}  // namespace faultline
