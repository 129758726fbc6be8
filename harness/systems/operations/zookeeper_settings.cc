// The zoo.cfg of docs/guides/servers/zookeeper.md, and the other values of its keys.
#include "harness/systems/operations/zookeeper_settings.h"

#include <algorithm>
#include <array>

#include "base/text.h"
#include "harness/systems/operations/settings.h"
#include "zookeeper/tree/acl.h"

namespace faultline::harness::operations {
namespace {

using zookeeper::ServerConfig;
using enum Exemption::Values;

constexpr const char* id_key = "myid";
constexpr const char* servers_key = "server.N";

constexpr std::string_view needs_certificates = "the simulated servers have no TLS";
constexpr std::string_view read_by_program = "the program reads this path before the server starts";

// docs/reference/generated/operations.md prints this list.
constexpr auto zookeeper_exemptions = std::to_array<Exemption>({
    {"tickTime", higher, "an election takes half a tick"},
    {"maxTreeBytes", lower, "the limit refuses the clients' writes"},
    {"dataDir", all, read_by_program},
    {"dynamicConfigFile", all, read_by_program},
    {"ssl.keyStore.location", all, needs_certificates},
    {"ssl.keyStore.password", all, needs_certificates},
    {"ssl.trustStore.location", all, needs_certificates},
    {"ssl.trustStore.password", all, needs_certificates},
    {"ssl.ciphersuites", all, needs_certificates},
});

Settings zookeeper_file(const Cluster& cluster, const Site&, const Member& member) {
  // A server listens at the address in its own line, so that address cannot be wrong.
  NodeList listed = member.listed;
  const bool listens_on_all = cluster.listen_on_all_addresses.low;
  listed.try_emplace(member.id, ListedNode{member.quorum_address(), member.is_voter});
  if (!listens_on_all) listed.at(member.id).address = member.quorum_address();

  std::string servers;
  for (const auto& [id, node] : listed) {
    servers += (servers.empty() ? "server." : ",server.") + std::to_string(id) + "=" +
               to_string(node.address) + ":" + std::to_string(election_port) +
               (node.is_voter ? "" : ":observer");
  }
  return {
      {id_key, std::to_string(member.id)},
      {servers_key, servers},
      {"clientPort", std::to_string(client_port)},
      {"quorumListenOnAllIPs", listens_on_all ? "true" : "false"},
      {"reconfigEnabled", cluster.reconfig.low ? "true" : "false"},
      {"superDigest", zookeeper::digest_identity(superuser).id},
      {"disk.reserve.bytes", "0"},
  };
}

/// The table knows no range for a key that takes any text.
std::map<std::string_view, std::vector<std::string>> other_zookeeper_texts() {
  const std::string other_superuser = zookeeper::digest_identity("super:another").id;
  return {
      {id_key, {"99"}},
      {servers_key, {""}},
      {"skipACL", {"yes"}},
      {"clientPortAddress", {"127.0.0.1", "10.0.9.9"}},
      {"secureClientPortAddress", {"127.0.0.1"}},
      {"ssl.clientAuth", {"none", "want"}},
      {"ssl.enabledProtocols", {"TLSv1.3"}},
      {"4lw.commands.whitelist", {"ruok", "*"}},
      {"superDigest", {other_superuser, ""}},
      {"DigestAuthenticationProvider.superDigest", {other_superuser}},
      {"metricsProvider.className",
       {"org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider"}},
      {"metricsProvider.httpHost", {"127.0.0.1"}},
  };
}

std::map<std::string, SettingValues> zookeeper_values(const Settings& file, const Member&) {
  const ServerConfig config = *read_zookeeper_file(file);
  std::map<std::string, SettingValues> keys{{id_key, {file.at(id_key), {}}},
                                            {servers_key, {file.at(servers_key), {}}}};
  for (const zookeeper::ServerKey& key : zookeeper::server_keys()) {
    SettingValues& values = keys[std::string(key.name)];
    if (const auto* text = std::get_if<std::string ServerConfig::*>(&key.member)) {
      values.correct = config.**text;
    } else if (const auto* secret = std::get_if<Secret ServerConfig::*>(&key.member)) {
      values.correct = (config.**secret).reveal();
    } else if (const auto* flag = std::get_if<bool ServerConfig::*>(&key.member)) {
      values = {config.**flag ? "true" : "false", {config.**flag ? "false" : "true"}};
    } else {
      const std::int64_t number = config.*std::get<std::int64_t ServerConfig::*>(key.member);
      values = {std::to_string(number), other_numbers(number, key.min, key.max)};
    }
  }

  for (auto& [key, texts] : other_zookeeper_texts())
    keys.at(std::string(key)).others = std::move(texts);
  return keys;
}

}  // namespace

Result<ServerConfig> read_zookeeper_file(const Settings& file) {
  ServerConfig config;
  for (const auto& [key, value] : file) {
    if (key == id_key) {
      config.id = integer_value<std::int32_t>(value).value_or(-1);
    } else if (key == servers_key) {
      config.members = TRY(zookeeper::parse_configuration(value)).members;
    } else {
      TRY(config.set(key, value));
    }
  }
  return config;
}

const SettingsTable& zookeeper_settings() {
  static const SettingsTable table{zookeeper_file, zookeeper_values, zookeeper_exemptions};
  return table;
}

}  // namespace faultline::harness::operations
