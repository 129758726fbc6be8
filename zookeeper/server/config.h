// The settings of a server, under the keys of ZooKeeper's zoo.cfg. docs/zookeeper/reference.md lists them.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/cluster_key.h"
#include "base/endpoint.h"
#include "base/time.h"
#include "tls/settings.h"
#include "zookeeper/tree/members.h"

namespace faultline::zookeeper {

struct ServerConfig {
  // --- ZooKeeper's ---
  std::int32_t id = 1;  // from the file myid
  Members members;      // none: a standalone server
  std::int64_t tick_ms = 2000;
  std::int64_t session_timeout_ms_min = -1;       // -1: two ticks
  std::int64_t session_timeout_ms_max = -1;       // -1: twenty ticks
  std::int64_t client_port = -1;                  // -1: as this server's member says, or else 2181 unless there is TLS
  std::string client_host;                        // empty: as this server's member says, or else every address
  std::int64_t connections_per_address_max = 60;  // 0: no limit
  std::int64_t connections_max = 10'000;          // the same
  std::int64_t frame_bytes_max = 0xfffff;
  std::int64_t container_check_interval_ms = 60'000;
  std::string four_letter_words = "srvr";  // a list with commas, or "*"
  std::string super_digest;                // "USER:HASH" of the client that passes every ACL
  std::string data_directory;              // these two are for the program, which opens the disk and reads files
  std::string dynamic_config_file;
  std::string metrics_provider;  // the name of a Java class
  std::string metrics_host = "0.0.0.0";
  std::int64_t metrics_port = -1;  // -1: 7000 with the provider for Prometheus, or else no endpoint
  bool is_reconfig_enabled = false;
  bool is_standalone_enabled = true;  // an ensemble of one server is a standalone server
  bool has_ttl_znodes = true;
  bool skips_acl = false;
  bool listens_on_all_addresses = false;  // for other servers

  // --- ZooKeeper's, for TLS ---
  std::int64_t secure_client_port = -1;  // -1: none
  std::string secure_client_host = "0.0.0.0";
  std::string key_store;
  std::string key_store_password;
  std::string trust_store;
  std::string trust_store_password;
  std::string client_auth = "need";
  std::string tls_protocols = "TLSv1.2,TLSv1.3";
  std::string cipher_suites;

  // --- ours ---
  std::int64_t tree_bytes_max = std::int64_t{2} << 30;
  std::int64_t watch_bytes_max = std::int64_t{512} << 20;
  std::int64_t traffic_bytes_max = std::int64_t{128} << 20;  // of requests and responses
  std::int64_t ephemeral_bytes_max = std::int64_t{4} << 20;  // of one session
  std::int64_t sessions_max = 100'000;
  std::int64_t snapshot_after_bytes = std::int64_t{8} << 20;
  std::int64_t snapshot_piece_bytes = std::int64_t{256} << 10;
  std::int64_t disk_reserve_bytes = -1;  // as the broker's; -1: by the size of the disk

  // --- from the program ---
  std::optional<ClusterKey> cluster_key;
  std::array<std::uint8_t, 32> password_secret{};  // from the kernel's random numbers, anew for each process
  std::string version = "0";                       // of Faultline
  bool reports_changes = false;                    // whether the trace gets the events of quorum::Reporter also without metrics
  std::vector<std::string> keys_without_effect;

  /// Errors: invalid_argument, with what was expected; also for a key that asks for something that this server does not do.
  Result<> set(std::string_view key, std::string_view value);
  /// Whether set() gives the key a meaning.
  static bool has_key(std::string_view key);
  /// Call it after the last set(). It fills in the defaults that depend on other keys. Errors: invalid_argument.
  Result<> complete();

  Duration tick() const { return std::chrono::milliseconds(tick_ms); }
  /// How often the servers exchange the sessions' signs of life, and the leader checks timeouts and voters.
  Duration round_interval() const;
  Endpoint client_address() const { return {client_host, static_cast<std::uint16_t>(client_port)}; }
  Endpoint secure_client_address() const { return {secure_client_host, static_cast<std::uint16_t>(secure_client_port)}; }
  tls::Settings tls_settings() const;
};

}  // namespace faultline::zookeeper
