// The settings of a server, under the keys of ZooKeeper's zoo.cfg.
// docs/reference/generated/settings.md lists them.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/cluster_key.h"
#include "base/endpoint.h"
#include "base/secret.h"
#include "base/time.h"
#include "tls/settings.h"
#include "zookeeper/tree/members.h"

namespace faultline::zookeeper {

struct ServerConfig {
  // --- ZooKeeper's settings ---
  std::int32_t id = 1;  // The server id from the file myid.
  Members members;      // A standalone server has no members.
  std::int64_t tick_ms = 2000;
  std::int64_t session_timeout_ms_min = -1;  // -1 means two ticks.
  std::int64_t session_timeout_ms_max = -1;  // -1 means twenty ticks.
  /// -1 means the port in this server's entry in `members`, or else 2181 unless TLS is configured.
  std::int64_t client_port = -1;
  /// Empty means the host in this server's entry in `members`, or else every address.
  std::string client_host;
  std::int64_t connections_per_address_max = 60;  // 0 means no limit.
  std::int64_t connections_max = 10'000;          // 0 means no limit.
  std::int64_t frame_bytes_max = 0xfffff;
  std::int64_t container_check_interval_ms = 60'000;
  std::string four_letter_words = "srvr";  // A comma-separated list of words, or "*".
  Secret super_digest;  // The "USER:HASH" of the superuser, who passes every ACL check.
  /// These two paths are used by the main program, which opens the disk and reads files.
  std::string data_directory;
  std::string dynamic_config_file;
  std::string metrics_provider;  // The name of a Java class.
  std::string metrics_host = "0.0.0.0";
  /// -1 means 7000 with the Prometheus provider, and otherwise no endpoint.
  std::int64_t metrics_port = -1;
  bool is_reconfig_enabled = false;
  /// Whether an ensemble of one server runs as a standalone server.
  bool is_standalone_enabled = true;
  bool has_ttl_znodes = true;
  bool skips_acl = false;
  bool listens_on_all_addresses = false;  // This setting applies to connections from other servers.

  // --- ZooKeeper's TLS settings ---
  std::int64_t secure_client_port = -1;  // -1 means that there is no secure port.
  std::string secure_client_host = "0.0.0.0";
  std::string key_store;
  Secret key_store_password;
  std::string trust_store;
  Secret trust_store_password;
  std::string client_auth = "need";
  std::string tls_protocols = "TLSv1.2,TLSv1.3";
  std::string cipher_suites;

  // --- Faultline's own settings ---
  std::int64_t tree_bytes_max = std::int64_t{2} << 30;
  std::int64_t watch_bytes_max = std::int64_t{512} << 20;
  /// The memory limit for requests and responses.
  std::int64_t traffic_bytes_max = std::int64_t{128} << 20;
  std::int64_t ephemeral_bytes_max = std::int64_t{4} << 20;  // This limit applies to each session.
  std::int64_t sessions_max = 100'000;
  std::int64_t snapshot_after_bytes = std::int64_t{8} << 20;
  std::int64_t snapshot_piece_bytes = std::int64_t{256} << 10;
  /// Works like the broker's setting. With -1 it depends on the size of the disk.
  std::int64_t disk_reserve_bytes = -1;

  // --- from the program ---
  std::optional<ClusterKey> cluster_key;
  /// Each process takes a new secret from the kernel's random number generator.
  std::array<std::uint8_t, 32> password_secret{};
  std::string version = "0";  // Faultline's version.
  /// If true, the trace gets the events of quorum::Reporter even without metrics.
  bool reports_changes = false;
  std::vector<std::string> keys_without_effect;

  /// Sets one key. The key's case and separators do not matter, because the name of a variable has
  /// lost them. Errors: invalid_argument, if the value is invalid, or the key unknown or refused.
  Result<> set(std::string_view key, std::string_view value);
  /// Returns whether set() applies the key, if that is spelt as in zoo.cfg.
  static bool has_key(std::string_view key);
  /// Fills in the defaults that depend on other keys. Call this function after the last set().
  /// Errors: invalid_argument.
  Result<> complete();

  Duration tick() const { return std::chrono::milliseconds(tick_ms); }
  /// Returns the interval at which the servers report session activity, and the leader checks
  /// timeouts and voters.
  Duration round_interval() const;
  Endpoint client_address() const { return {client_host, static_cast<std::uint16_t>(client_port)}; }
  Endpoint secure_client_address() const {
    return {secure_client_host, static_cast<std::uint16_t>(secure_client_port)};
  }
  /// Returns the address to which the port for peers is bound. Requires: `members` is not empty.
  Endpoint peer_address() const {
    const Endpoint& own = members.at(id).address;
    return {listens_on_all_addresses ? "0.0.0.0" : own.host, own.port};
  }
  tls::Settings tls_settings() const;
};

/// A key of zoo.cfg, and the member that it sets.
struct ServerKey {
  std::string_view name;
  std::variant<std::int64_t ServerConfig::*, bool ServerConfig::*, std::string ServerConfig::*,
               Secret ServerConfig::*>
      member;
  std::int64_t min = 0;  // The range of a number.
  std::int64_t max = INT64_MAX / 4;
};

/// Returns the keys that take effect, except for the `server.N` lines.
std::span<const ServerKey> server_keys();

}  // namespace faultline::zookeeper
