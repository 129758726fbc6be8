// The server.properties of docs/guides/servers/production.md, except for TLS and logins, and the
// other values of its keys.
#include <fmt/format.h>

#include <array>

#include "base/check.h"
#include "base/text.h"
#include "broker/config/broker_config.h"
#include "harness/systems/operations/settings.h"

namespace faultline::harness::operations {
namespace {

using enum Exemption::Values;

constexpr std::string_view deletes_records = "old records are deleted, as the setting asks";
constexpr std::string_view refuses_records = "the limit refuses the clients' records";
constexpr std::string_view refuses_connections = "the limit refuses the clients' connections";
constexpr std::string_view not_simulated = "the scenario chooses a machine's directories";

// docs/reference/generated/operations.md prints this list.
constexpr auto broker_exemptions = std::to_array<Exemption>({
    {"log.retention.ms", lower, deletes_records},
    {"log.retention.bytes", lower, deletes_records},
    {"log.cleanup.policy", all, "a compacted topic refuses records without a key"},
    {"log.flush.interval.messages", higher, "records are acknowledged before they are on a disk"},
    {"unclean.leader.election.enable", all, "a replica that lacks records may lead"},
    {"min.insync.replicas", all,
     "a lower value lets one replica acknowledge; a higher one refuses writes after a crash"},
    {"message.max.bytes", lower, refuses_records},
    {"max.connections", lower, refuses_connections},
    {"max.connections.per.ip", lower, refuses_connections},
    {"metadata.version.max", higher, "an upgrade of the cluster cannot be undone"},
    {"broker.session.timeout.ms", higher, "the failover after a power loss takes that long"},
    {"controller.quorum.fetch.timeout.ms", higher, "an election takes that long"},
    {"log.dirs", all, not_simulated},
    {"metadata.log.dir", all, not_simulated},
});

Settings broker_file(const Cluster& cluster, const Site& site, const Member& member) {
  const std::string bound = cluster.listen_on_all_addresses.low ? "0.0.0.0" : member.host;
  std::vector<std::string> voters;
  for (const auto& [id, listed] : member.listed) {
    if (listed.is_voter) voters.push_back(fmt::format("{}@{}", id, to_string(listed.address)));
  }
  // A cluster of one has no such list, and formats its directory by itself.
  if (site.founders.size() == 1) voters.clear();
  // Only the guides' cluster gets the procedure `upgrade`. Groups, compaction and ACLs need its
  // result.
  const bool is_upgraded = member.is_upgraded || cluster.small_files.low || cluster.partial_rights;
  std::string roles = member.serves_clients ? "broker" : "controller";
  if (member.is_voter && member.serves_clients) roles = "broker,controller";

  Settings file{
      {"node.id", std::to_string(member.id)},
      {"cluster.id", site.credentials},
      {"process.roles", roles},
      {"listeners", to_string(Endpoint{bound, client_port})},
      {"advertised.listeners", to_string(Endpoint{member.host, client_port})},
      {"controller.listeners", member.is_voter ? to_string(Endpoint{bound, quorum_port}) : ""},
      {"controller.quorum.bootstrap.servers", fmt::format("{}", fmt::join(voters, ","))},
      {"min.insync.replicas", "2"},
      {"disk.reserve.bytes", "0"},
      {"metadata.version.max", is_upgraded ? "4" : "1"},
  };
  if (cluster.partial_rights) {
    file["authorizer.class.name"] = standard_authorizer;
    file["allow.everyone.if.no.acl.found"] = "true";
  }
  return file;
}

/// The table knows no range for a key that takes any text.
std::map<std::string_view, std::vector<std::string>> other_broker_texts(const Member& member) {
  const std::string wrong_port = to_string(Endpoint{member.host, quorum_port + 1});
  return {
      {"cluster.id", {"another", ""}},
      {"listeners", {wrong_port, "127.0.0.1:9092"}},
      {"advertised.listeners", {wrong_port, "localhost:9092", "unknown.invalid:9092", ""}},
      {"controller.listeners", {wrong_port, "127.0.0.1:9093", ""}},
      {"controller.quorum.bootstrap.servers", {""}},
      {"controller.listener.names", {"CONTROLLER", "PLAINTEXT"}},
      {"inter.broker.listener.name", {"PLAINTEXT", "INTERNAL"}},
      {"security.inter.broker.protocol", {"PLAINTEXT", "SASL_PLAINTEXT"}},
      {"listener.security.protocol.map", {"PLAINTEXT:PLAINTEXT", "PLAINTEXT:SASL_PLAINTEXT"}},
      {"metrics.listener", {":9100", ":9092", ":9093"}},
      {"cordoned.log.dirs", {"*"}},
      {"broker.rack", {"elsewhere"}},
      {"errors.deadletterqueue.topic.name.prefix", {"", "dead."}},
      {"authorizer.class.name", {std::string(standard_authorizer)}},
      {"super.users", {"User:admin"}},
      {"log.cleaner.io.buffer.load.factor", {"0.1"}},
      {"log.cleaner.io.max.bytes.per.second", {"1000"}},
      {"log.cleaner.min.cleanable.ratio", {"0", "1"}},
  };
}

template <class Config>
SettingValues values_in_range(const ConfigTable<Config>& table, const ConfigKey<Config>& key,
                              const Config& config) {
  SettingValues values{table.get(config, key), {key.allowed.begin(), key.allowed.end()}};
  if (key.type() == ConfigType::boolean) values.others = {"true", "false"};
  if (key.type() == ConfigType::int32 || key.type() == ConfigType::int64)
    values.others = other_numbers(*integer_value<std::int64_t>(values.correct), key.min, key.max);
  return values;
}

std::map<std::string, SettingValues> broker_values(const Settings& file, const Member& member) {
  BrokerConfig config;
  for (const auto& [key, value] : file) ENSURE(set_broker_config(config, key, value).has_value());

  std::map<std::string, SettingValues> keys;
  for (const ConfigKey<BrokerConfig>& key : broker_config_table().keys()) {
    if (key.has_effect)
      keys[std::string(key.name)] = values_in_range(broker_config_table(), key, config);
  }
  for (const TopicDefaultKey& alias : topic_default_keys()) {
    // A key with a scale is another name of a setting in milliseconds.
    const ConfigKey<TopicConfig>& key = *topic_config_table().find(alias.topic_key);
    if (key.has_effect && alias.scale == 1)
      keys[std::string(alias.broker_key)] =
          values_in_range(topic_config_table(), key, config.topic_defaults);
  }
  for (auto& [key, texts] : other_broker_texts(member))
    keys.at(std::string(key)).others = std::move(texts);

  for (auto& entry : keys) {
    std::erase_if(entry.second.others, [&](const std::string& value) {
      return value == entry.second.correct || !set_broker_config(config, entry.first, value);
    });
  }
  return keys;
}

}  // namespace

const SettingsTable& broker_settings() {
  static const SettingsTable table{broker_file, broker_values, broker_exemptions};
  return table;
}

}  // namespace faultline::harness::operations
