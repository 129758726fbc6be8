#include "zookeeper/server/config.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/suggest.h"
#include "base/text.h"
#include "zookeeper/server/unapplied_keys.h"

namespace faultline::zookeeper {
namespace {

constexpr std::uint16_t default_client_port = 2181;
constexpr std::int64_t an_hour_ms = 3'600'000;

constexpr std::int64_t default_metrics_port = 7000;

constexpr auto config_keys = std::to_array<ServerKey>({
    {"tickTime", &ServerConfig::tick_ms, 10, an_hour_ms},
    {"minSessionTimeout", &ServerConfig::session_timeout_ms_min, -1, INT32_MAX},
    {"maxSessionTimeout", &ServerConfig::session_timeout_ms_max, -1, INT32_MAX},
    {"clientPort", &ServerConfig::client_port, 0, UINT16_MAX},
    {"clientPortAddress", &ServerConfig::client_host},
    {"secureClientPort", &ServerConfig::secure_client_port, 0, UINT16_MAX},
    {"secureClientPortAddress", &ServerConfig::secure_client_host},
    {"ssl.keyStore.location", &ServerConfig::key_store},
    {"ssl.keyStore.password", &ServerConfig::key_store_password},
    {"ssl.trustStore.location", &ServerConfig::trust_store},
    {"ssl.trustStore.password", &ServerConfig::trust_store_password},
    {"ssl.clientAuth", &ServerConfig::client_auth},
    {"ssl.enabledProtocols", &ServerConfig::tls_protocols},
    {"ssl.ciphersuites", &ServerConfig::cipher_suites},
    {"maxClientCnxns", &ServerConfig::connections_per_address_max},
    {"maxCnxns", &ServerConfig::connections_max},
    {"jute.maxbuffer", &ServerConfig::frame_bytes_max, 1024, 64 << 20},
    {"znode.container.checkIntervalMs", &ServerConfig::container_check_interval_ms, 1,
     24 * an_hour_ms},
    {"4lw.commands.whitelist", &ServerConfig::four_letter_words},
    {"DigestAuthenticationProvider.superDigest", &ServerConfig::super_digest},
    {"superDigest", &ServerConfig::super_digest},
    {"dataDir", &ServerConfig::data_directory},
    {"dynamicConfigFile", &ServerConfig::dynamic_config_file},
    {"reconfigEnabled", &ServerConfig::is_reconfig_enabled},
    {"standaloneEnabled", &ServerConfig::is_standalone_enabled},
    {"extendedTypesEnabled", &ServerConfig::has_ttl_znodes},
    {"skipACL", &ServerConfig::skips_acl},
    {"quorumListenOnAllIPs", &ServerConfig::listens_on_all_addresses},
    {"metricsProvider.className", &ServerConfig::metrics_provider},
    {"metricsProvider.httpHost", &ServerConfig::metrics_host},
    {"metricsProvider.httpPort", &ServerConfig::metrics_port, 0, UINT16_MAX},
    {"maxTreeBytes", &ServerConfig::tree_bytes_max, 4096},
    {"maxWatchBytes", &ServerConfig::watch_bytes_max, 4096},
    {"maxTrafficBytes", &ServerConfig::traffic_bytes_max, 1 << 20},
    {"maxEphemeralBytes", &ServerConfig::ephemeral_bytes_max, 4096},
    {"maxSessions", &ServerConfig::sessions_max, 1},
    {"snapshotAfterBytes", &ServerConfig::snapshot_after_bytes, 1},
    {"disk.reserve.bytes", &ServerConfig::disk_reserve_bytes, -1},
});

/// Removes the prefix that Java's system properties have, and that keys in zoo.cfg may also have.
std::string_view without_prefix(std::string_view key) {
  constexpr std::string_view prefix = "zookeeper.";
  return key.starts_with(prefix) ? key.substr(prefix.size()) : key;
}

std::string letters_of_key(std::string_view key) {
  std::string letters = in_lower_case(key);
  std::erase_if(letters, [](char letter) { return std::string_view("._-").contains(letter); });
  return letters;
}

const ServerKey* find_applied(std::string_view key) {
  const std::string letters = letters_of_key(key);
  for (const ServerKey& row : config_keys) {
    if (letters_of_key(row.name) == letters) return &row;
  }
  return nullptr;
}

const ForeignKeys* find_unapplied(std::string_view key) {
  const std::string letters = letters_of_key(key);
  for (const ForeignKeys& row : unapplied_keys()) {
    for (const std::string_view name : list_items(row.keys)) {
      if (ForeignKeys::matches(letters_of_key(name), letters)) return &row;
    }
  }
  return nullptr;
}

Error unknown_server_key(std::string_view key) {
  std::vector<std::string_view> names;
  for (const ServerKey& row : config_keys) names.push_back(row.name);
  for (const ForeignKeys& row : unapplied_keys()) {
    for (const std::string_view name : list_items(row.keys)) names.push_back(name);
  }
  const std::string_view meant = closest_word(key, names);
  return {Errc::invalid_argument,
          fmt::format("unknown configuration key '{}'; {}", key,
                      meant.empty() ? "remove it" : fmt::format("did you mean '{}'?", meant))};
}

Result<> set_value(ServerConfig& config, const ServerKey& key, std::string_view value) {
  const auto expected = [&](const std::string& what) {
    return Error(Errc::invalid_argument,
                 fmt::format("{}: expected {}, got '{}'", key.name, what, value));
  };
  if (const auto* text = std::get_if<std::string ServerConfig::*>(&key.member)) {
    config.** text = value;
  } else if (const auto* secret = std::get_if<Secret ServerConfig::*>(&key.member)) {
    config.** secret = Secret(std::string(value));
  } else if (const auto* flag = std::get_if<bool ServerConfig::*>(&key.member)) {
    const std::string word = in_lower_case(value);
    config.** flag = word == "true" || word == "yes";
    if (!(config.**flag) && word != "false" && word != "no") return expected("true or false");
  } else {
    const auto number = value.starts_with("0x") ? integer_value<std::int64_t>(value.substr(2), 16)
                                                : integer_value<std::int64_t>(value);
    if (!number || *number < key.min || *number > key.max)
      return expected(fmt::format("a number from {} to {}", key.min, key.max));
    config.*std::get<std::int64_t ServerConfig::*>(key.member) = *number;
  }
  return {};
}

tls::ClientAuth client_auth_named(std::string_view name) {
  if (name == "need") return tls::ClientAuth::required;
  return name == "want" ? tls::ClientAuth::requested : tls::ClientAuth::none;
}

}  // namespace

std::span<const ServerKey> server_keys() { return config_keys; }

bool ServerConfig::has_key(std::string_view key) {
  return std::ranges::count(config_keys, without_prefix(key), &ServerKey::name) > 0;
}

Result<> ServerConfig::set(std::string_view key, std::string_view value) {
  key = without_prefix(key);
  value = without_blanks(value);
  if (const ServerKey* applied = find_applied(key)) {
    TRY(set_value(*this, *applied, value));
    // Apache ZooKeeper enforces ACLs with any other spelling, so a file must not lose them here.
    if (applied->name == "skipACL" && skips_acl && (key != applied->name || value != "yes"))
      return Error(Errc::invalid_argument,
                   "skipACL: write skipACL=yes to turn all ACLs off, or remove the key");
    return {};
  }
  if (const ForeignKeys* row = find_unapplied(key)) {
    TRY(row->check(key, value));
    if (!row->is_usual(value)) keys_without_effect.emplace_back(key);
    return {};
  }

  if (!key.starts_with("server.")) return unknown_server_key(key);
  const auto [server, member] = TRY(parse_member(key, value));
  members[server] = member;
  return {};
}

Result<> ServerConfig::complete() {
  const auto wrong = [](const std::string& what) { return Error(Errc::invalid_argument, what); };

  if (session_timeout_ms_min <= 0) session_timeout_ms_min = 2 * tick_ms;
  if (session_timeout_ms_max <= 0) session_timeout_ms_max = 20 * tick_ms;
  if (session_timeout_ms_min > session_timeout_ms_max)
    return wrong("minSessionTimeout is above maxSessionTimeout");

  std::optional<Endpoint> own_client_address;
  if (!members.empty()) {
    if (!members.contains(id))
      return wrong(fmt::format("myid says {0}, but there is no line server.{0}", id));
    if (const Result<Members> checked = reconfigured(members, {}); !checked)
      return wrong("server.*: " + checked.error().detail);
    own_client_address = members.at(id).client_address;
  }

  if (client_port < 0 && own_client_address) client_port = own_client_address->port;
  if (client_port < 0 && secure_client_port < 0) client_port = default_client_port;
  client_auth = in_lower_case(client_auth);
  if (client_auth != "none" && client_auth != "want" && client_auth != "need")
    return wrong(fmt::format("ssl.clientAuth: expected none, want or need, got '{}'", client_auth));
  if (secure_client_port >= 0 && key_store.empty())
    return wrong("secureClientPort: TLS needs ssl.keyStore.location");
  if (client_host.empty()) client_host = own_client_address ? own_client_address->host : "0.0.0.0";

  if (metrics_provider.ends_with(".PrometheusMetricsProvider")) {
    if (metrics_port < 0) metrics_port = default_metrics_port;
  } else if (!metrics_provider.empty()) {
    keys_without_effect.emplace_back("metricsProvider.className");
  }

  if (members.size() == 1 && is_standalone_enabled) members.clear();
  return {};
}

tls::Settings ServerConfig::tls_settings() const {
  const tls::Source keys{.path = key_store, .password = key_store_password};
  std::vector<std::string> hosts{secure_client_host};
  if (members.contains(id)) hosts.push_back(members.at(id).address.host);
  return {.key = keys,
          .chain = keys,
          .trust = {.path = trust_store, .password = trust_store_password},
          .protocols = tls_protocols,
          .cipher_suites = cipher_suites,
          .client_auth = client_auth_named(client_auth),
          .own_hosts = std::move(hosts)};
}

Duration ServerConfig::round_interval() const {
  return std::max<Duration>(
      1ms, std::min(tick() / 10, Duration(std::chrono::milliseconds(session_timeout_ms_min)) / 20));
}

}  // namespace faultline::zookeeper
