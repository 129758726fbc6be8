// The settings of a broker, under the names of Kafka's server.properties. Broker keys such as
// "log.retention.ms" set the defaults of topic settings, which are kept in `topic_defaults`.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/cluster_key.h"
#include "base/endpoint.h"
#include "base/result.h"
#include "base/secret.h"
#include "base/time.h"
#include "base/uuid.h"
#include "broker/config/config_table.h"
#include "broker/config/security_settings.h"
#include "broker/config/topic_config.h"

namespace faultline {

/// The only supported value of authorizer.class.name.
inline constexpr std::string_view standard_authorizer =
    "org.apache.kafka.metadata.authorizer.StandardAuthorizer";

/// The features that this broker has and Apache Kafka lacks. They have no configuration keys. A
/// scenario that models Kafka switches them off (docs/internals/design/harness.md#kafkas-profiles).
struct OwnFeatures {
  /// A process that has exited loses its session at once
  /// (docs/internals/design/quorum.md#failover).
  bool fast_failover = true;
  bool eligible_leaders = true;  // Enables KIP-966, which Kafka has had since 4.1.
  /// If no replica is known to have all records, the replica with the longest log leads.
  bool compares_logs = true;
  /// A coordinator confirms that it is still the leader before it returns stable offsets.
  bool confirms_offsets = true;
  /// Internal topics are synced regardless of log.flush.interval.messages.
  bool syncs_internal_topics = true;
  /// After the leader refuses a batch with a retriable error, it defers the following batches.
  bool defers_after_refusal = true;
  /// Retention by time spares a segment for LogConfig::retention_grace_ms after its last append.
  bool has_retention_grace = true;
  /// The start offset that a share group's reset policy chooses is stored before any delivery.
  bool stores_share_start = true;
};

/// A topic of KAFKA_CREATE_TOPICS. A count of -1 and an empty policy select the broker's default.
struct FirstTopic {
  std::string name;
  std::int32_t partitions = -1;
  std::int16_t replicas = -1;
  std::string cleanup_policy = {};

  bool operator==(const FirstTopic&) const = default;
};

struct BrokerConfig {
  std::int32_t node_id = 1;
  std::string process_roles = "broker,controller";
  /// If empty, the id is read from the data directory, or generated at random for a single-node
  /// cluster.
  std::string cluster_id;
  /// The format is HOST:PORT. A controller in a cluster needs this setting.
  std::string controller_listeners;
  /// A list of ID@HOST:PORT. An empty list means a single-node cluster.
  std::string controller_quorum_bootstrap_servers;
  /// The switch --container, which has no configuration key: a new node may found a cluster with
  /// the other voters, and may run without a key (broker/server/run_container.h).
  bool in_container = false;
  /// HOST:PORT,...[/CHROOT]. The brokers of containers find each other there.
  std::string zookeeper_connect;
  /// Set by broker.id=-1. The id is then that of the data directory, or one from ZooKeeper.
  bool generates_node_id = false;
  std::string listeners = "localhost:9092";  // [NAME://]HOST:PORT,...
  /// The addresses that clients connect to. They default to the listeners' addresses.
  std::string advertised_listeners;
  std::string controller_listener_names;
  std::string inter_broker_listener_name;
  std::string listener_security_protocol_map;
  std::string metrics_listener;  // The format is HOST:PORT. An empty value disables the listener.
  /// Whether the events of broker/monitor are traced. The program sets this; it has no
  /// configuration key.
  bool reports_changes = false;
  std::string security_inter_broker_protocol;
  /// The TLS and SASL settings. security_settings_of() selects the settings of one listener.
  SecurityEntries security;
  std::int32_t max_login_cpu_percent = 25;
  std::string log_dirs;  // A comma-separated list of paths. See data_directories.h.
  std::string metadata_log_dir;
  std::string cordoned_log_dirs;  // Paths from `log_dirs`, or "*".
  std::string rack;
  std::int32_t num_partitions = 1;
  bool auto_create_topics_enable = true;
  bool delete_topic_enable = true;
  std::int32_t max_connections = 10'000;
  std::int32_t max_connections_per_ip = 5'000;
  std::int32_t max_connection_creation_rate = INT32_MAX;
  std::int32_t quota_window_num = 11;
  std::int32_t quota_window_size_seconds = 1;
  std::int32_t controller_quota_window_num = 11;
  std::int32_t controller_quota_window_size_seconds = 1;
  std::int32_t max_request_elements = 25'000;
  std::int32_t max_partitions = 50'000;
  std::int32_t max_partitions_per_broker = 12'000;
  std::int32_t max_segments_per_broker = 100'000;
  std::int32_t max_producers_per_partition = 10'000;
  std::int32_t max_producers_per_broker = 200'000;
  std::int32_t max_config_value_bytes = 32'767;
  std::int32_t max_acls = 50'000;
  std::string authorizer_class_name;  // If the name is empty, every client may do everything.
  std::string super_users;
  bool allow_everyone_if_no_acl_found = false;
  std::int32_t max_log_lines_per_second = 100;
  std::int64_t log_cache_bytes = 256 * 1024 * 1024;
  /// The file descriptors available for connections. This limit has no configuration key, and
  /// applies even if max.connections is raised later.
  std::int32_t connection_descriptors = INT32_MAX;
  std::int32_t spare_descriptors = 256;  // This setting has no key. See fit_to_descriptors().
  /// The memory that the process may use, if that is less than the budgets. It has no key. See
  /// fit_to_memory().
  std::optional<std::int64_t> memory_limit_bytes;
  /// The keys that the file, a variable or an option has set, under their usual names.
  std::set<std::string, std::less<>> stated_keys;
  /// The program generates this secret, because the seam's random numbers are not secret. It has no
  /// configuration key.
  Uuid producer_id_secret = Uuid::of(1, 1);
  std::int64_t connections_max_idle_ms = 600'000;
  std::int32_t socket_request_max_bytes = 100 * 1024 * 1024;
  std::int64_t queued_max_request_bytes = 256 * 1024 * 1024;
  std::int32_t fetch_max_bytes = 55 * 1024 * 1024;
  std::int32_t max_incremental_fetch_session_cache_slots = 1000;
  std::int64_t log_retention_check_interval_ms = 300'000;
  std::int64_t log_scrub_interval_ms = 604'800'000;
  std::int64_t request_receive_timeout_ms = 30'000;
  std::int64_t disk_timeout_ms = 30'000;
  std::int64_t disk_reserve_bytes = -1;  // With -1, the reserve depends on the size of the disk.
  std::int64_t producer_id_expiration_ms = 86'400'000;
  std::int64_t controller_quorum_fetch_timeout_ms = 700;
  std::int64_t controller_quorum_fetch_max_bytes = 512 * 1024;
  std::int64_t metadata_log_max_record_bytes_between_snapshots = 20 * 1024 * 1024;
  std::int64_t broker_heartbeat_interval_ms = 250;
  std::int64_t broker_session_timeout_ms = 2'000;
  std::int64_t controlled_shutdown_max_wait_ms = 10'000;
  /// The value -1 means one replica per registered broker, up to three.
  std::int32_t default_replication_factor = -1;
  bool auto_leader_rebalance_enable = true;
  std::int64_t leader_imbalance_check_interval_seconds = 300;
  std::int64_t replica_lag_time_max_ms = 30'000;
  std::int64_t replica_fetch_wait_max_ms = 500;
  std::int32_t replica_fetch_response_max_bytes = 10 * 1024 * 1024;
  std::int64_t follower_replication_throttled_rate = INT64_MAX;
  std::int64_t leader_replication_throttled_rate = INT64_MAX;
  std::int32_t metadata_version_max = 4;
  std::int32_t offsets_topic_num_partitions = 50;
  std::int32_t offsets_topic_replication_factor = 3;
  std::int32_t offsets_topic_segment_bytes = 104'857'600;
  std::int32_t offsets_commit_timeout_ms = 5'000;
  std::int32_t offsets_retention_minutes = 10'080;
  std::int64_t offsets_retention_check_interval_ms = 600'000;
  std::int32_t offset_metadata_max_bytes = 4'096;
  std::int32_t group_initial_rebalance_delay_ms = 3'000;
  std::int32_t group_min_session_timeout_ms = 6'000;
  std::int32_t group_max_session_timeout_ms = 1'800'000;
  std::int32_t group_max_size = INT32_MAX;
  std::int32_t group_consumer_session_timeout_ms = 45'000;
  std::int32_t group_consumer_heartbeat_interval_ms = 5'000;
  std::int32_t group_consumer_max_size = INT32_MAX;
  std::string group_consumer_assignors = "uniform,range";
  std::string group_consumer_migration_policy = "bidirectional";
  std::int32_t group_share_record_lock_duration_ms = 30'000;
  std::int32_t group_share_min_record_lock_duration_ms = 15'000;
  std::int32_t group_share_max_record_lock_duration_ms = 60'000;
  std::int32_t group_share_delivery_count_limit = 5;
  std::int32_t group_share_min_delivery_count_limit = 2;
  std::int32_t group_share_max_delivery_count_limit = 10;
  std::int32_t group_share_partition_max_record_locks = 2'000;
  std::int32_t group_share_min_partition_max_record_locks = 100;
  std::int32_t group_share_max_partition_max_record_locks = 4'000;
  std::int32_t group_share_session_timeout_ms = 45'000;
  std::int32_t group_share_min_session_timeout_ms = 45'000;
  std::int32_t group_share_max_session_timeout_ms = 60'000;
  std::int32_t group_share_heartbeat_interval_ms = 5'000;
  std::int32_t group_share_min_heartbeat_interval_ms = 5'000;
  std::int32_t group_share_max_heartbeat_interval_ms = 15'000;
  std::int32_t group_share_assignment_interval_ms = 1'000;
  std::int32_t group_share_min_assignment_interval_ms = 0;
  std::int32_t group_share_max_assignment_interval_ms = 15'000;
  std::int32_t group_share_max_size = 200;
  std::int32_t group_share_max_share_sessions = 2'000;
  std::int32_t share_coordinator_write_timeout_ms = 5'000;
  /// What share.coordinator.state.topic.* ask of __consumer_offsets. See adopted_keys().
  std::int32_t share_state_replication_factor = 1;
  std::int32_t share_state_min_isr = 1;
  std::int64_t share_leader_max_bytes = 67'108'864;
  std::string errors_deadletterqueue_topic_name_prefix = "dlq.";
  bool errors_deadletterqueue_auto_create_topics_enable = false;
  std::int64_t group_coordinator_max_bytes = 268'435'456;
  std::int32_t transaction_state_log_num_partitions = 50;
  std::int32_t transaction_state_log_replication_factor = 3;
  std::int32_t transaction_state_log_min_isr = 2;
  std::int32_t transaction_state_log_segment_bytes = 104'857'600;
  std::int32_t transaction_max_timeout_ms = 3'600'000;
  std::int32_t transactional_id_expiration_ms = 604'800'000;
  std::int64_t transaction_coordinator_max_bytes = 134'217'728;
  bool transaction_partition_verification_enable = true;
  TopicConfig topic_defaults;
  OwnFeatures own;
  /// The program reads the cluster key from its file. The key is not a setting, so no client can
  /// request it.
  std::optional<ClusterKey> cluster_key;
  bool log_cleaner_enable = true;
  std::int64_t log_cleaner_backoff_ms = 15'000;
  std::int64_t log_cleaner_dedupe_buffer_size = 134'217'728;
  std::string log_cleaner_io_buffer_load_factor = "0.9";
  std::int32_t log_cleaner_io_buffer_size = 524'288;
  std::string log_cleaner_io_max_bytes_per_second = "Infinity";
  std::int32_t log_cleaner_threads = 1;
  /// The machine's name, which is advertised for a listener without a host. It has no configuration
  /// key.
  std::string host_name = "localhost";
  std::set<std::string> keys_without_effect;  // set_property() collects these keys.
  std::vector<std::string> warnings;          // The program prints these remarks on the settings.
  /// The keys whose values came from config.providers. Errors and clients do not get those values.
  std::set<std::string, std::less<>> provided_keys;
  std::vector<FirstTopic>
      first_topics;  // The broker creates them at each start if they are absent.
  /// The passwords of the SCRAM users that a new cluster begins with, by name.
  std::map<std::string, Secret> first_passwords;
  /// The settings in the metadata that ask for something that the broker does not do, as pairs of
  /// the resource's name and the key. effective_broker_config() collects them.
  std::set<std::pair<std::string, std::string>> stored_in_vain;
  // These settings have no effect. They are only checked and stored, because Kafka's administrators
  // change them on running brokers.
  std::int32_t background_threads = 10;
  std::int32_t num_io_threads = 8;
  std::int32_t num_network_threads = 3;
  std::int32_t num_recovery_threads_per_data_dir = 2;
  std::int32_t num_replica_fetchers = 1;
  std::int64_t replica_alter_log_dirs_io_max_bytes_per_second = INT64_MAX;

  /// Checks values against each other. Errors: invalid_argument.
  Result<> validate() const;
  /// Like validate(), but the error may quote a value of `provided_keys`.
  Result<> check_values() const;
  bool has_broker_role() const { return process_roles != "controller"; }
  bool has_controller_role() const { return process_roles != "broker"; }
  /// Returns the maximum size of one coordinator write for a group or a transaction:
  /// message.max.bytes, but at least 1 MiB.
  std::size_t coordinator_record_bytes_max() const;
  /// Whether this process is a cluster by itself.
  bool is_alone() const;
  /// Returns whether unauthenticated peers count as nodes. They do in a cluster that was created
  /// without a key, until the cluster requires a key.
  bool trusts_all_peers() const { return !is_alone() && !(cluster_key && cluster_key->required); }
  /// Errors: invalid_argument.
  Result<Endpoint> controller_listen_endpoint() const;
  /// Returns nothing if metrics.listener is not set. An empty host means every address. Errors:
  /// invalid_argument.
  Result<std::optional<Endpoint>> metrics_endpoint() const;
  /// Returns the endpoints of the quorum's nodes, by node id. Errors: invalid_argument.
  Result<std::map<std::int32_t, Endpoint>> bootstrap_servers() const;
};

const ConfigTable<BrokerConfig>& broker_config_table();

/// A broker key that sets a topic default: "log.retention.hours" is "retention.ms" times 3,600,000.
struct TopicDefaultKey {
  std::string_view broker_key;
  std::string_view topic_key;
  std::int64_t scale = 1;
};
std::span<const TopicDefaultKey> topic_default_keys();

/// Returns nothing if the key is neither in the broker's table nor a topic default.
std::optional<bool> broker_key_has_effect(std::string_view name);

/// Sets one broker key or topic default. Errors: invalid_argument, with a suggestion for an unknown
/// key.
Result<> set_broker_config(BrokerConfig& config, std::string_view key, ValueText value);

/// Like set_broker_config(), for a line of Kafka's server.properties. It takes any spelling
/// of normal_value(). A key that is harmless without effect is added to `keys_without_effect`.
Result<> set_property(BrokerConfig& config, std::string_view key, ValueText value);

/// Reads a properties file: "key=value" lines, '#' and '!' comments. Errors: invalid_argument,
/// with a line for each wrong key that starts with "FILE:LINE: ".
Result<> read_properties(BrokerConfig& config, std::string_view file_name, std::string_view text);

}  // namespace faultline
