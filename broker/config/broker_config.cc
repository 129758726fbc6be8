#include "broker/config/broker_config.h"

#include <algorithm>
#include <array>
#include <optional>

#include "broker/config/kafka_keys.h"
#include "broker/config/listeners.h"
#include "broker/config/startup/read_settings.h"
#include "broker/config/value_text.h"

namespace faultline {
namespace {

using BrokerKey = ConfigKey<BrokerConfig>;

// Durations are limited to about thirty years to avoid overflow: they are converted to nanoseconds,
// and some are multiplied.
constexpr std::int64_t ms_max = 1'000'000'000'000;
// This limit leaves room to add up several memory sizes.
constexpr std::int64_t memory_bytes_max = std::int64_t{1} << 50;

constexpr ValueForm rate_form{ConfigType::decimal, "a number above 0", [](std::string_view text) {
                                return decimal_value(text).value_or(0) > 0;
                              }};
constexpr ValueForm load_form{ConfigType::decimal, "a number above 0 and below 1",
                              [](std::string_view text) {
                                const double value = decimal_value(text).value_or(0);
                                return value > 0 && value < 1;
                              }};
constexpr ValueForm authorizer_form{
    ConfigType::string, standard_authorizer,
    [](std::string_view text) { return text.empty() || text == standard_authorizer; }};
constexpr ValueForm principals_form{
    ConfigType::string, "principals such as User:alice;User:bob", [](std::string_view text) {
      return std::ranges::all_of(list_items(text, ";"), [](std::string_view principal) {
        return principal.empty() || principal.find(':') != std::string_view::npos;
      });
    }};
constexpr std::string_view no_pools =
    "One thread holds all state. The number of other threads follows the usable processors.";

constexpr std::array<std::string_view, 4> roles{"broker,controller", "controller,broker", "broker",
                                                "controller"};
constexpr std::array<std::string_view, 4> assignor_lists{"uniform,range", "range,uniform",
                                                         "uniform", "range"};
constexpr std::array<std::string_view, 4> migration_policies{"bidirectional", "upgrade",
                                                             "downgrade", "disabled"};
constexpr std::array broker_keys{
    BrokerKey{"node.id", &BrokerConfig::node_id, "The number of this process in its cluster.", 0},
    BrokerKey{"process.roles", &BrokerConfig::process_roles,
              "What this process is: broker, controller, or both.", 0, 0, roles},
    BrokerKey{"cluster.id", &BrokerConfig::cluster_id,
              "The cluster's id; a data directory of another cluster is refused."},
    BrokerKey{"controller.listeners", &BrokerConfig::controller_listeners,
              "Where a controller listens for the quorum and the brokers: HOST:PORT. Or see "
              "controller.listener.names."},
    BrokerKey{"controller.quorum.bootstrap.servers",
              &BrokerConfig::controller_quorum_bootstrap_servers,
              "Where the quorum can be found: ID@HOST:PORT,... Without it the process is a cluster "
              "of one. (Kafka's form has no ids.)"},
    BrokerKey{"listeners", &BrokerConfig::listeners,
              "Where to accept connections: [NAME://]HOST:PORT,... No host: all interfaces."},
    BrokerKey{"advertised.listeners", &BrokerConfig::advertised_listeners,
              "The address that clients should connect to, if it differs from the listener's."},
    BrokerKey{"controller.listener.names", &BrokerConfig::controller_listener_names,
              "Which of the listeners is the controller's."},
    BrokerKey{"inter.broker.listener.name", &BrokerConfig::inter_broker_listener_name,
              "The listener that other brokers fetch from; by default PLAINTEXT, or the first."},
    BrokerKey{"listener.security.protocol.map", &BrokerConfig::listener_security_protocol_map,
              "NAME:PROTOCOL,... with PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL. A listener named "
              "after a protocol uses that protocol."},
    BrokerKey{"security.inter.broker.protocol", &BrokerConfig::security_inter_broker_protocol,
              "The older form of inter.broker.listener.name."},
    BrokerKey{"max.login.cpu.percent", &BrokerConfig::max_login_cpu_percent,
              "The share of one processor that TLS handshakes and logins may take; further "
              "ones wait. (Kafka has no limit.)",
              1, 100},
    BrokerKey{"log.dirs", &BrokerConfig::log_dirs,
              "The data directories, separated by commas. A new replica goes to the directory with "
              "the fewest replicas."},
    BrokerKey{"cordoned.log.dirs", &BrokerConfig::cordoned_log_dirs,
              "The data directories that get no new replicas, or * for all of them (KIP-1066)."}
        .dynamic(),
    BrokerKey{"metadata.log.dir", &BrokerConfig::metadata_log_dir,
              "The directory of the metadata, without which the node cannot run; by default the "
              "first of log.dirs."},
    BrokerKey{"broker.rack", &BrokerConfig::rack, "The rack or zone of this broker."},
    BrokerKey{"num.partitions", &BrokerConfig::num_partitions,
              "The default number of partitions of a new topic.", 1},
    BrokerKey{"auto.create.topics.enable", &BrokerConfig::auto_create_topics_enable,
              "Create a topic when a client asks for its metadata."},
    BrokerKey{"delete.topic.enable", &BrokerConfig::delete_topic_enable,
              "Whether topics can be deleted."},
    BrokerKey{
        "max.connections", &BrokerConfig::max_connections,
        "The maximum number of client connections, over all listeners. Further ones are closed.", 1}
        .dynamic(),
    BrokerKey{"max.connections.per.ip", &BrokerConfig::max_connections_per_ip,
              "The maximum number of client connections from one address. (Kafka sets no limit by "
              "default.)",
              1}
        .dynamic(),
    BrokerKey{"max.connection.creation.rate", &BrokerConfig::max_connection_creation_rate,
              "New client connections per second. Further ones wait up to a second, and are closed "
              "if that is not enough.",
              1}
        .dynamic(),
    BrokerKey{"quota.window.num", &BrokerConfig::quota_window_num,
              "A client may save up unused quota for this many windows minus one, but for at least "
              "one window.",
              1, 1000},
    BrokerKey{"quota.window.size.seconds", &BrokerConfig::quota_window_size_seconds,
              "The length of a quota window, and the longest delay for request_percentage.", 1,
              3600},
    BrokerKey{"controller.quota.window.num", &BrokerConfig::controller_quota_window_num,
              "A client may save up its controller_mutation_rate for this many windows.", 1, 1000},
    BrokerKey{"controller.quota.window.size.seconds",
              &BrokerConfig::controller_quota_window_size_seconds,
              "The length of a window of controller_mutation_rate.", 1, 3600},
    BrokerKey{"max.request.elements", &BrokerConfig::max_request_elements,
              "The maximum number of topics, partitions and other array elements in a client's "
              "request. More close the connection.",
              100, 1'000'000},
    BrokerKey{"max.partitions", &BrokerConfig::max_partitions,
              "The maximum number of partitions in the cluster.", 1},
    BrokerKey{"max.partitions.per.broker", &BrokerConfig::max_partitions_per_broker,
              "The maximum number of replicas on a broker. Both the controller and the broker "
              "enforce it.",
              1},
    BrokerKey{"max.segments.per.broker", &BrokerConfig::max_segments_per_broker,
              "With this many segments on a broker, those below 64 MiB keep growing instead of "
              "being closed.",
              1},
    BrokerKey{"max.producers.per.partition", &BrokerConfig::max_producers_per_partition,
              "A partition that remembers this many idempotent producers refuses new ones.", 1,
              100'000},
    BrokerKey{"max.producers.per.broker", &BrokerConfig::max_producers_per_broker,
              "The maximum number of idempotent producers, summed over all partitions of a broker.",
              1},
    BrokerKey{"max.config.value.bytes", &BrokerConfig::max_config_value_bytes,
              "The maximum length of a setting's value.", 32, 65'536},
    BrokerKey{"max.acls", &BrokerConfig::max_acls,
              "The maximum number of ACLs. (Kafka has no such limit.)", 0},
    BrokerKey{"authorizer.class.name", &BrokerConfig::authorizer_class_name,
              "With the name of Kafka's StandardAuthorizer, ACLs decide what a client may do. "
              "Without it, a client may do everything."}
        .in_form(authorizer_form),
    BrokerKey{"super.users", &BrokerConfig::super_users,
              "The principals that need no ACLs: User:NAME;User:NAME"}
        .in_form(principals_form),
    BrokerKey{"allow.everyone.if.no.acl.found", &BrokerConfig::allow_everyone_if_no_acl_found,
              "Whether a resource that no ACL covers is open to all clients."},
    BrokerKey{"metrics.listener", &BrokerConfig::metrics_listener,
              "Where /metrics, /health and /ready are served over HTTP, without authentication: "
              "HOST:PORT. Empty: nowhere."},
    BrokerKey{"max.log.lines.per.second", &BrokerConfig::max_log_lines_per_second,
              "Further log lines of the same kind are only counted, except with --log-level debug.",
              1},
    BrokerKey{"log.cache.bytes", &BrokerConfig::log_cache_bytes,
              "Memory for the newest batches of all partitions.", 0, memory_bytes_max},
    BrokerKey{"connections.max.idle.ms", &BrokerConfig::connections_max_idle_ms,
              "A connection without a request for this long is closed.", 1, ms_max},
    BrokerKey{"socket.request.max.bytes", &BrokerConfig::socket_request_max_bytes,
              "A larger request closes its connection.", 1},
    BrokerKey{"queued.max.request.bytes", &BrokerConfig::queued_max_request_bytes,
              "Memory for the requests of clients, as they were received. The memory for responses "
              "is derived from it.",
              1, memory_bytes_max},
    BrokerKey{"fetch.max.bytes", &BrokerConfig::fetch_max_bytes,
              "The largest response to a fetch, unless its first batch is larger.", 1024},
    BrokerKey{"max.incremental.fetch.session.cache.slots",
              &BrokerConfig::max_incremental_fetch_session_cache_slots,
              "How many fetch sessions of consumers the broker keeps, and how many of followers. 0 "
              "turns sessions off.",
              0, 100'000},
    BrokerKey{"log.retention.check.interval.ms", &BrokerConfig::log_retention_check_interval_ms,
              "How often retention runs.", 1, ms_max},
    BrokerKey{"log.scrub.interval.ms", &BrokerConfig::log_scrub_interval_ms,
              "How long a broker may take to scan all its data, to find corruption while good "
              "copies still exist. (Kafka does not scan.)",
              1, ms_max},
    BrokerKey{
        "producer.id.expiration.ms", &BrokerConfig::producer_id_expiration_ms,
        "How long an idempotent producer that sends nothing is remembered, by each partition.", 1,
        ms_max}
        .dynamic(),
    BrokerKey{"controller.quorum.fetch.timeout.ms",
              &BrokerConfig::controller_quorum_fetch_timeout_ms,
              "The minimum time without contact to the quorum's leader before a voter starts an "
              "election. (Kafka: 2000.)",
              10, ms_max},
    BrokerKey{"controller.quorum.fetch.max.bytes", &BrokerConfig::controller_quorum_fetch_max_bytes,
              "How much of the metadata log goes to another node at once; a larger entry goes "
              "alone. A snapshot goes in parts of this size too, between 256 bytes and 256 KiB.",
              1, 100 * 1024 * 1024},
    BrokerKey{"metadata.log.max.record.bytes.between.snapshots",
              &BrokerConfig::metadata_log_max_record_bytes_between_snapshots,
              "Bytes of metadata log after which a snapshot is taken.", 1024, 128 * 1024 * 1024},
    BrokerKey{"broker.heartbeat.interval.ms", &BrokerConfig::broker_heartbeat_interval_ms,
              "How often a broker sends a heartbeat to the controller. (Kafka: 2000.)", 1, ms_max},
    BrokerKey{"broker.session.timeout.ms", &BrokerConfig::broker_session_timeout_ms,
              "A broker whose heartbeat is overdue for this long is fenced: it leads nothing any "
              "more. (Kafka: 9000.)",
              1, ms_max},
    BrokerKey{"controlled.shutdown.max.wait.ms", &BrokerConfig::controlled_shutdown_max_wait_ms,
              "How long a stopping broker waits for other brokers to take over its partitions. "
              "(Kafka has no such limit.)",
              0, ms_max},
    BrokerKey{"default.replication.factor", &BrokerConfig::default_replication_factor,
              "The default number of replicas of a new topic; -1: one for each broker, three at "
              "most. (Kafka: 1.)",
              -1, INT16_MAX},
    BrokerKey{"auto.leader.rebalance.enable", &BrokerConfig::auto_leader_rebalance_enable,
              "Whether preferred leaders get their partitions back by themselves."},
    BrokerKey{"leader.imbalance.check.interval.seconds",
              &BrokerConfig::leader_imbalance_check_interval_seconds,
              "How often the controller checks whether preferred leaders lead their partitions.", 1,
              1'000'000},
    BrokerKey{"replica.lag.time.max.ms", &BrokerConfig::replica_lag_time_max_ms,
              "A follower that has not been caught up for this long leaves the ISR.", 1, ms_max},
    BrokerKey{"replica.fetch.wait.max.ms", &BrokerConfig::replica_fetch_wait_max_ms,
              "How long a leader holds a follower's fetch back while there is nothing new.", 1,
              60'000},
    BrokerKey{"replica.fetch.response.max.bytes", &BrokerConfig::replica_fetch_response_max_bytes,
              "The largest response that a follower asks for, unless its first batch is larger.",
              1},
    BrokerKey{"follower.replication.throttled.rate",
              &BrokerConfig::follower_replication_throttled_rate,
              "The maximum bytes per second that this broker fetches for throttled replicas that "
              "are not in sync.",
              0}
        .dynamic(),
    BrokerKey{"leader.replication.throttled.rate", &BrokerConfig::leader_replication_throttled_rate,
              "The maximum bytes per second that this broker's throttled replicas send to "
              "followers that are not in sync.",
              0}
        .dynamic(),
    BrokerKey{"metadata.version.max", &BrokerConfig::metadata_version_max,
              "Holds the cluster at a level that older programs can read: 1 has no coordinators, 2 "
              "no users, ACLs or quotas, 3 no share groups.",
              1, 4},
    BrokerKey{"offsets.topic.num.partitions", &BrokerConfig::offsets_topic_num_partitions,
              "Partitions of __consumer_offsets, when it is created.", 1},
    BrokerKey{"offsets.topic.replication.factor", &BrokerConfig::offsets_topic_replication_factor,
              "The replicas of __consumer_offsets; 1 in a cluster of one. Groups wait until there "
              "are this many brokers. -1: up to three, as brokers join.",
              -1, INT16_MAX},
    BrokerKey{"offsets.topic.segment.bytes", &BrokerConfig::offsets_topic_segment_bytes,
              "The segment.bytes of __consumer_offsets: smaller segments are compacted sooner, and "
              "load faster.",
              1},
    BrokerKey{"offsets.commit.timeout.ms", &BrokerConfig::offsets_commit_timeout_ms,
              "How long a coordinator waits for its records to be committed.", 1},
    BrokerKey{"offsets.retention.minutes", &BrokerConfig::offsets_retention_minutes,
              "How long offsets are kept when no member uses them.", 1},
    BrokerKey{"offsets.retention.check.interval.ms",
              &BrokerConfig::offsets_retention_check_interval_ms,
              "How often expired offsets are removed.", 1, ms_max},
    BrokerKey{"offset.metadata.max.bytes", &BrokerConfig::offset_metadata_max_bytes,
              "The longest text that can be committed with an offset.", 0, INT16_MAX},
    BrokerKey{"group.initial.rebalance.delay.ms", &BrokerConfig::group_initial_rebalance_delay_ms,
              "How long an empty classic group waits for more members.", 0},
    BrokerKey{"group.min.session.timeout.ms", &BrokerConfig::group_min_session_timeout_ms,
              "The shortest session that a classic member may ask for.", 1},
    BrokerKey{"group.max.session.timeout.ms", &BrokerConfig::group_max_session_timeout_ms,
              "The longest session that a classic member may ask for.", 1},
    BrokerKey{"group.max.size", &BrokerConfig::group_max_size,
              "The maximum number of members of a classic group.", 1},
    BrokerKey{"group.consumer.session.timeout.ms", &BrokerConfig::group_consumer_session_timeout_ms,
              "A member of a KIP-848 group that is silent for this long is removed.", 1},
    BrokerKey{"group.consumer.heartbeat.interval.ms",
              &BrokerConfig::group_consumer_heartbeat_interval_ms,
              "How often members of KIP-848 groups send heartbeats.", 1},
    BrokerKey{"group.consumer.max.size", &BrokerConfig::group_consumer_max_size,
              "The maximum number of members of a KIP-848 group.", 1},
    BrokerKey{"group.consumer.assignors", &BrokerConfig::group_consumer_assignors,
              "The assignors that members may ask for; the first is the default.", 0, 0,
              assignor_lists},
    BrokerKey{"group.consumer.migration.policy", &BrokerConfig::group_consumer_migration_policy,
              "In which directions a live group may change its protocol.", 0, 0,
              migration_policies},
    BrokerKey{"group.share.record.lock.duration.ms",
              &BrokerConfig::group_share_record_lock_duration_ms,
              "How long a member of a share group holds a record before it is delivered again.", 1,
              3'600'000},
    BrokerKey{"group.share.min.record.lock.duration.ms",
              &BrokerConfig::group_share_min_record_lock_duration_ms,
              "The lowest share.record.lock.duration.ms that a group may set.", 1, 3'600'000},
    BrokerKey{"group.share.max.record.lock.duration.ms",
              &BrokerConfig::group_share_max_record_lock_duration_ms,
              "The highest share.record.lock.duration.ms that a group may set.", 1, 3'600'000},
    BrokerKey{"group.share.delivery.count.limit", &BrokerConfig::group_share_delivery_count_limit,
              "How often a share group delivers a record at most.", 2, 25},
    BrokerKey{"group.share.min.delivery.count.limit",
              &BrokerConfig::group_share_min_delivery_count_limit,
              "The lowest share.delivery.count.limit that a group may set.", 2, 25},
    BrokerKey{"group.share.max.delivery.count.limit",
              &BrokerConfig::group_share_max_delivery_count_limit,
              "The highest share.delivery.count.limit that a group may set.", 2, 25},
    BrokerKey{"group.share.partition.max.record.locks",
              &BrokerConfig::group_share_partition_max_record_locks,
              "How far a share group reads beyond the first unfinished record of a partition.", 1,
              10'000},
    BrokerKey{"group.share.min.partition.max.record.locks",
              &BrokerConfig::group_share_min_partition_max_record_locks,
              "The lowest share.partition.max.record.locks that a group may set.", 1, 10'000},
    BrokerKey{"group.share.max.partition.max.record.locks",
              &BrokerConfig::group_share_max_partition_max_record_locks,
              "The highest share.partition.max.record.locks that a group may set.", 1, 10'000},
    BrokerKey{"group.share.session.timeout.ms", &BrokerConfig::group_share_session_timeout_ms,
              "A member of a share group that is silent for this long is removed.", 1},
    BrokerKey{"group.share.min.session.timeout.ms",
              &BrokerConfig::group_share_min_session_timeout_ms,
              "The lowest share.session.timeout.ms that a group may set.", 1},
    BrokerKey{"group.share.max.session.timeout.ms",
              &BrokerConfig::group_share_max_session_timeout_ms,
              "The highest share.session.timeout.ms that a group may set.", 1},
    BrokerKey{"group.share.heartbeat.interval.ms", &BrokerConfig::group_share_heartbeat_interval_ms,
              "How often members of share groups send heartbeats.", 1},
    BrokerKey{"group.share.min.heartbeat.interval.ms",
              &BrokerConfig::group_share_min_heartbeat_interval_ms,
              "The lowest share.heartbeat.interval.ms that a group may set.", 1},
    BrokerKey{"group.share.max.heartbeat.interval.ms",
              &BrokerConfig::group_share_max_heartbeat_interval_ms,
              "The highest share.heartbeat.interval.ms that a group may set.", 1},
    BrokerKey{"group.share.assignment.interval.ms",
              &BrokerConfig::group_share_assignment_interval_ms,
              "The shortest time between two assignments of a share group.", 0}
        .dynamic(),
    BrokerKey{"group.share.min.assignment.interval.ms",
              &BrokerConfig::group_share_min_assignment_interval_ms,
              "The lowest share.assignment.interval.ms that a group may set.", 0},
    BrokerKey{"group.share.max.assignment.interval.ms",
              &BrokerConfig::group_share_max_assignment_interval_ms,
              "The highest share.assignment.interval.ms that a group may set.", 0},
    BrokerKey{"group.share.max.size", &BrokerConfig::group_share_max_size,
              "The maximum number of members of a share group.", 1, 1000},
    BrokerKey{"group.share.max.share.sessions", &BrokerConfig::group_share_max_share_sessions,
              "The maximum number of share sessions of a broker.", 1},
    BrokerKey{"share.coordinator.write.timeout.ms",
              &BrokerConfig::share_coordinator_write_timeout_ms,
              "How long an acknowledgement waits until the coordinator has stored it.", 1},
    BrokerKey{"share.leader.max.bytes", &BrokerConfig::share_leader_max_bytes,
              "Memory for share sessions, and for the delivery state of the partitions that this "
              "broker leads. (Kafka has no such limit.)",
              1, memory_bytes_max},
    BrokerKey{"errors.deadletterqueue.topic.name.prefix",
              &BrokerConfig::errors_deadletterqueue_topic_name_prefix,
              "The name of a dead-letter topic must begin with this text."}
        .dynamic(),
    BrokerKey{"errors.deadletterqueue.auto.create.topics.enable",
              &BrokerConfig::errors_deadletterqueue_auto_create_topics_enable,
              "Create a dead-letter topic when its first record is due."}
        .dynamic(),
    BrokerKey{"group.coordinator.max.bytes", &BrokerConfig::group_coordinator_max_bytes,
              "Memory for all groups and offsets of a broker. (Kafka has no such limit.)", 1,
              memory_bytes_max},
    BrokerKey{"transaction.state.log.num.partitions",
              &BrokerConfig::transaction_state_log_num_partitions,
              "Partitions of __transaction_state, when it is created.", 1},
    BrokerKey{"transaction.state.log.replication.factor",
              &BrokerConfig::transaction_state_log_replication_factor,
              "The replicas of __transaction_state; 1 in a cluster of one. Transactions wait until "
              "there are this many brokers. -1: up to three, as brokers join.",
              -1, INT16_MAX},
    BrokerKey{"transaction.state.log.min.isr", &BrokerConfig::transaction_state_log_min_isr,
              "The min.insync.replicas of __transaction_state.", 1},
    BrokerKey{"transaction.state.log.segment.bytes",
              &BrokerConfig::transaction_state_log_segment_bytes,
              "The segment.bytes of __transaction_state.", 1},
    BrokerKey{"transaction.max.timeout.ms", &BrokerConfig::transaction_max_timeout_ms,
              "The longest timeout that a producer may ask for. (Kafka: 900000.)", 1},
    BrokerKey{"transactional.id.expiration.ms", &BrokerConfig::transactional_id_expiration_ms,
              "How long an unused transactional id is remembered.", 1},
    BrokerKey{"transaction.coordinator.max.bytes", &BrokerConfig::transaction_coordinator_max_bytes,
              "Memory for all transactional ids of a broker. (Kafka has no such limit.)", 1,
              memory_bytes_max},
    BrokerKey{
        "transaction.partition.verification.enable",
        &BrokerConfig::transaction_partition_verification_enable,
        "Whether leaders ask the coordinator before they open a transaction of an older client."}
        .dynamic(),
    BrokerKey{"log.cleaner.enable", &BrokerConfig::log_cleaner_enable,
              "Whether logs are compacted, those of the internal topics too."},
    BrokerKey{"log.cleaner.backoff.ms", &BrokerConfig::log_cleaner_backoff_ms,
              "How often an idle cleaner looks for logs to compact.", 0, ms_max}
        .dynamic(),
    BrokerKey{"log.cleaner.dedupe.buffer.size", &BrokerConfig::log_cleaner_dedupe_buffer_size,
              "The maximum memory for the keys of all passes of compaction, at 24 bytes a key.", 1,
              memory_bytes_max}
        .dynamic(),
    BrokerKey{"log.cleaner.io.buffer.load.factor", &BrokerConfig::log_cleaner_io_buffer_load_factor,
              "How full the memory for the keys of compaction may get."}
        .in_form(load_form)
        .dynamic(),
    BrokerKey{
        "log.cleaner.io.buffer.size", &BrokerConfig::log_cleaner_io_buffer_size,
        "The maximum memory for the reads and writes of compaction, unless a batch is larger.", 0}
        .dynamic(),
    BrokerKey{"log.cleaner.io.max.bytes.per.second",
              &BrokerConfig::log_cleaner_io_max_bytes_per_second,
              "How fast compaction may read and write, taken together."}
        .in_form(rate_form)
        .dynamic(),
    BrokerKey{"log.cleaner.threads", &BrokerConfig::log_cleaner_threads,
              "How many logs are compacted at once. They share the broker's thread.", 0}
        .dynamic(),
    BrokerKey{"background.threads", &BrokerConfig::background_threads, no_pools, 1}
        .without_effect()
        .dynamic(),
    BrokerKey{"num.io.threads", &BrokerConfig::num_io_threads, no_pools, 1}
        .without_effect()
        .dynamic(),
    BrokerKey{"num.network.threads", &BrokerConfig::num_network_threads, no_pools, 1}
        .without_effect()
        .dynamic(),
    BrokerKey{"num.recovery.threads.per.data.dir", &BrokerConfig::num_recovery_threads_per_data_dir,
              no_pools, 1}
        .without_effect()
        .dynamic(),
    BrokerKey{"num.replica.fetchers", &BrokerConfig::num_replica_fetchers, no_pools, 1}
        .without_effect()
        .dynamic(),
    BrokerKey{"replica.alter.log.dirs.io.max.bytes.per.second",
              &BrokerConfig::replica_alter_log_dirs_io_max_bytes_per_second,
              "Replicas do not move between the directories of a broker.", 0}
        .without_effect()
        .dynamic(),
    BrokerKey{"request.receive.timeout.ms", &BrokerConfig::request_receive_timeout_ms,
              "A request that takes longer to arrive than this, from its first byte to its last, "
              "closes its connection. (Kafka has no such limit.)",
              1, ms_max},
    BrokerKey{"disk.reserve.bytes", &BrokerConfig::disk_reserve_bytes,
              "With less free space than this, Produce is refused. A file reserves the same "
              "amount, 16 MiB at most, in case other programs fill the disk. -1: 1% of the disk, "
              "from 4 MiB to 1 GiB, and at most a tenth. 0: none. (Kafka keeps none.)",
              -1, memory_bytes_max},
    BrokerKey{"disk.timeout.ms", &BrokerConfig::disk_timeout_ms,
              "A disk operation that takes longer than this counts as failed, and so takes its log "
              "offline. (Kafka has no such limit.)",
              1, ms_max},
};
constexpr ConfigTable<BrokerConfig> broker_table{broker_keys};

constexpr std::array topic_defaults{
    TopicDefaultKey{"compression.type", "compression.type"},
    TopicDefaultKey{"log.cleanup.policy", "cleanup.policy"},
    TopicDefaultKey{"log.flush.interval.messages", "flush.messages"},
    TopicDefaultKey{"log.index.interval.bytes", "index.interval.bytes"},
    TopicDefaultKey{"log.message.timestamp.type", "message.timestamp.type"},
    TopicDefaultKey{"log.retention.bytes", "retention.bytes"},
    TopicDefaultKey{"log.retention.ms", "retention.ms"},
    TopicDefaultKey{"log.retention.minutes", "retention.ms", 60'000},
    TopicDefaultKey{"log.retention.hours", "retention.ms", 3'600'000},
    TopicDefaultKey{"log.roll.ms", "segment.ms"},
    TopicDefaultKey{"log.roll.hours", "segment.ms", 3'600'000},
    TopicDefaultKey{"log.segment.bytes", "segment.bytes"},
    TopicDefaultKey{"log.segment.delete.delay.ms", "file.delete.delay.ms"},
    TopicDefaultKey{"message.max.bytes", "max.message.bytes"},
    TopicDefaultKey{"min.insync.replicas", "min.insync.replicas"},
    TopicDefaultKey{"unclean.leader.election.enable", "unclean.leader.election.enable"},
    TopicDefaultKey{"compression.gzip.level", "compression.gzip.level"},
    TopicDefaultKey{"compression.lz4.level", "compression.lz4.level"},
    TopicDefaultKey{"compression.zstd.level", "compression.zstd.level"},
    TopicDefaultKey{"log.cleaner.delete.retention.ms", "delete.retention.ms"},
    TopicDefaultKey{"log.flush.interval.ms", "flush.ms"},
    TopicDefaultKey{"log.local.retention.bytes", "local.retention.bytes"},
    TopicDefaultKey{"log.local.retention.ms", "local.retention.ms"},
    TopicDefaultKey{"log.cleaner.max.compaction.lag.ms", "max.compaction.lag.ms"},
    TopicDefaultKey{"max.decompressed.message.bytes", "max.decompressed.message.bytes"},
    TopicDefaultKey{"log.message.timestamp.after.max.ms", "message.timestamp.after.max.ms"},
    TopicDefaultKey{"log.message.timestamp.before.max.ms", "message.timestamp.before.max.ms"},
    TopicDefaultKey{"log.cleaner.min.cleanable.ratio", "min.cleanable.dirty.ratio"},
    TopicDefaultKey{"log.cleaner.min.compaction.lag.ms", "min.compaction.lag.ms"},
    TopicDefaultKey{"log.preallocate", "preallocate"},
    TopicDefaultKey{"log.remote.copy.lag.bytes", "remote.copy.lag.bytes"},
    TopicDefaultKey{"log.remote.copy.lag.ms", "remote.copy.lag.ms"},
    TopicDefaultKey{"log.index.size.max.bytes", "segment.index.bytes"},
    TopicDefaultKey{"log.roll.jitter.ms", "segment.jitter.ms"},
    TopicDefaultKey{"log.roll.jitter.hours", "segment.jitter.ms", 3'600'000},
};

/// Sets a topic default through its broker key, and converts the value to the topic key's unit.
Result<> set_topic_default(BrokerConfig& config, const TopicDefaultKey& alias, ValueText value) {
  const ConfigTable<TopicConfig>& table = topic_config_table();
  if (alias.scale == 1)
    return table.set_as(config.topic_defaults, table.find(alias.topic_key), alias.broker_key,
                        value);

  const std::int64_t units =
      TRY(config_detail::parse_integer(alias.broker_key, value, -1, INT64_MAX / alias.scale));
  return table.set(config.topic_defaults, alias.topic_key,
                   value.derived(std::to_string(units < 0 ? -1 : units * alias.scale)));
}

Result<> check_share_state(const BrokerConfig& config) {
  constexpr std::int32_t automatic_replicas = 3;
  const std::int32_t stated = config.offsets_topic_replication_factor;
  const std::int32_t replicas = stated < 0 ? automatic_replicas : stated;
  if (config.is_alone() || config.share_state_replication_factor <= replicas) return {};
  return Error(Errc::invalid_argument,
               "share.coordinator.state.topic.replication.factor is higher than "
               "offsets.topic.replication.factor, but the state of share groups is in "
               "__consumer_offsets: give both the same value");
}

/// A setting for a misspelt listener would leave the intended listener without it. One file may
/// serve several nodes, so it is enough that the map of protocols has the name.
Result<> check_listener_prefixes(const BrokerConfig& config) {
  std::set<std::string> names{controller_listener_name(config)};
  bool is_any_secured = false;
  for (const ListenerConfig& listener : TRY(client_listeners(config))) {
    names.insert(listener.name);
    is_any_secured |= listener.security != protocol::SecurityProtocol::plaintext;
  }
  if (!is_any_secured) return {};
  for (const std::string_view item : list_items(config.listener_security_protocol_map))
    names.insert(in_capitals(without_blanks(item.substr(0, item.find(':')))));

  for (const auto& [key, value] : config.security.values()) {
    const std::string name = in_capitals(listener_of_key(key));
    if (name.empty() || names.contains(name)) continue;
    return Error(Errc::invalid_argument,
                 key + ": neither listeners nor listener.security.protocol.map has " + name);
  }
  return {};
}

/// A client shows a certificate only to a listener with TLS. Without one, the key protects nothing.
Result<> check_required_certificates(const BrokerConfig& config) {
  const auto has_tls = [&](const std::string& listener) {
    const Result<protocol::SecurityProtocol> security = security_protocol_of(config, listener);
    return security && protocol::uses_tls(*security);
  };
  std::vector<std::string> own{controller_listener_name(config)};
  for (const ListenerConfig& listener : TRY(client_listeners(config))) own.push_back(listener.name);

  for (const auto& [key, value] : config.security.values()) {
    if (without_listener_prefix(key) != "ssl.client.auth" || value.reveal() != "required") continue;
    const std::string name = in_capitals(listener_of_key(key));
    if (name.empty() ? std::ranges::any_of(own, has_tls) : has_tls(name)) continue;
    return Error(Errc::invalid_argument,
                 key + ": " +
                     (name.empty() ? "no listener has TLS" : name + " is no listener with TLS") +
                     ", so no client would need a certificate. Set SSL or SASL_SSL in "
                     "listener.security.protocol.map, or remove the key");
  }
  return {};
}

}  // namespace

const ConfigTable<BrokerConfig>& broker_config_table() { return broker_table; }
std::span<const TopicDefaultKey> topic_default_keys() { return topic_defaults; }

std::optional<bool> broker_key_has_effect(std::string_view name) {
  if (const BrokerKey* key = broker_table.find(name)) return key->has_effect;
  const auto* alias = std::ranges::find(topic_defaults, name, &TopicDefaultKey::broker_key);
  if (alias == topic_defaults.end()) return std::nullopt;
  return topic_config_table().find(alias->topic_key)->has_effect;
}

Result<> BrokerConfig::validate() const {
  if (check_values()) return {};
  return startup::error_without_provided_values(*this);
}

Result<> BrokerConfig::check_values() const {
  if (has_broker_role()) TRY(check_listener_prefixes(*this));
  if (has_broker_role()) TRY(check_required_certificates(*this));
  TRY(check_share_state(*this));
  TRY(bootstrap_servers());
  TRY(metrics_endpoint());
  if (!is_alone() && has_controller_role()) TRY(controller_listen_endpoint());

  if (is_alone() && !(has_broker_role() && has_controller_role())) {
    return Error(Errc::invalid_argument,
                 "process.roles: a cluster of one needs both roles; "
                 "controller.quorum.bootstrap.servers names a larger one");
  }
  if (default_replication_factor == 0)
    return Error(Errc::invalid_argument, "default.replication.factor: expected -1, or 1 or more");
  if (offsets_topic_replication_factor == 0)
    return Error(Errc::invalid_argument,
                 "offsets.topic.replication.factor: expected -1, or 1 or more");
  if (transaction_state_log_replication_factor == 0) {
    return Error(Errc::invalid_argument,
                 "transaction.state.log.replication.factor: expected -1, or 1 or more");
  }
  if (broker_session_timeout_ms <= broker_heartbeat_interval_ms) {
    return Error(Errc::invalid_argument,
                 "broker.session.timeout.ms is not longer than broker.heartbeat.interval.ms: every "
                 "broker would be fenced");
  }
  if (group_consumer_session_timeout_ms <= group_consumer_heartbeat_interval_ms) {
    return Error(Errc::invalid_argument,
                 "group.consumer.session.timeout.ms is not longer than "
                 "group.consumer.heartbeat.interval.ms: every member would be expelled");
  }

  if (topic_defaults.max_message_bytes > socket_request_max_bytes) {
    return Error(Errc::invalid_argument,
                 "message.max.bytes is larger than socket.request.max.bytes");
  }

  // Controllers send snapshots in pieces and records in groups. The extra MiB is for a record that
  // exceeds the intended size of a group.
  const std::int64_t quorum_request_bytes = controller_quorum_fetch_max_bytes + (1 << 20);
  if (!is_alone() && socket_request_max_bytes < quorum_request_bytes) {
    return Error(Errc::invalid_argument,
                 "socket.request.max.bytes: the controllers of a cluster send each other up to " +
                     std::to_string(quorum_request_bytes) + " bytes at once");
  }

  if (queued_max_request_bytes < socket_request_max_bytes) {
    return Error(Errc::invalid_argument,
                 "queued.max.request.bytes is smaller than socket.request.max.bytes: the largest "
                 "request would wait for ever");
  }
  return {};
}

std::size_t BrokerConfig::coordinator_record_bytes_max() const {
  return static_cast<std::size_t>(std::max(topic_defaults.max_message_bytes, 1 << 20));
}

bool BrokerConfig::is_alone() const {
  return controller_quorum_bootstrap_servers.empty() || is_its_own_quorum(*this);
}

Result<std::optional<Endpoint>> BrokerConfig::metrics_endpoint() const {
  if (metrics_listener.empty()) return std::optional<Endpoint>();
  const Result<Endpoint> endpoint =
      parse_endpoint((metrics_listener.starts_with(':') ? "0.0.0.0" : "") + metrics_listener);
  if (!endpoint)
    return Error(Errc::invalid_argument, "metrics.listener: " + endpoint.error().detail);
  return std::optional(*endpoint);
}

Result<Endpoint> BrokerConfig::controller_listen_endpoint() const {
  if (controller_listeners.empty() && !controller_listener_names.empty())
    return TRY(named_controller_listener(*this)).bound;
  Result<Endpoint> endpoint = parse_endpoint(controller_listeners);
  if (!endpoint)
    return Error(Errc::invalid_argument, "controller.listeners: " + endpoint.error().detail);
  return endpoint;
}

Result<std::map<std::int32_t, Endpoint>> BrokerConfig::bootstrap_servers() const {
  std::map<std::int32_t, Endpoint> servers;
  if (is_alone()) return servers;

  std::string_view rest = controller_quorum_bootstrap_servers;
  while (!rest.empty()) {
    const std::size_t comma = std::min(rest.find(','), rest.size());
    const std::string_view one = rest.substr(0, comma);
    rest.remove_prefix(std::min(comma + 1, rest.size()));

    const std::size_t at = std::min(one.find('@'), one.size());
    const Result<std::int64_t> id =
        config_detail::parse_integer("node id", one.substr(0, at), 0, INT32_MAX);
    Result<Endpoint> endpoint = parse_endpoint(one.substr(std::min(at + 1, one.size())));
    if (!id || !endpoint || !servers.emplace(static_cast<std::int32_t>(*id), *endpoint).second) {
      return Error(
          Errc::invalid_argument,
          "controller.quorum.bootstrap.servers: expected ID@HOST:PORT,..., each id once, got '" +
              std::string(one) + "'");
    }
  }
  return servers;
}

Result<> set_broker_config(BrokerConfig& config, std::string_view key, ValueText value) {
  for (const TopicDefaultKey& alias : topic_defaults) {
    if (alias.broker_key == key) return set_topic_default(config, alias, value);
  }
  if (broker_table.find(key) != nullptr) return broker_table.set(config, key, value);
  for (const AdoptedKey& adopted : adopted_keys()) {
    if (adopted.name == key && adopted.apply != nullptr) return adopted.apply(config, key, value);
  }

  TRY(accepted_class(key, value.reveal()));
  return Error(Errc::invalid_argument,
               std::string(key) + " is a setting of Kafka that has no effect here");
}

Result<> set_property(BrokerConfig& config, std::string_view key, ValueText value) {
  std::string text = normal_value(metadata::ConfigScope::broker, key, value.reveal());
  const KeyClass known = TRY(accepted_class(key, text));
  if (find_security_key(key) != nullptr)
    return set_security_entry(config.security, key, value.derived(text));

  // The authorizers of ZooKeeper's era decide as the standard one does.
  if (key == "authorizer.class.name" && (text == "kafka.security.authorizer.AclAuthorizer" ||
                                         text == "kafka.security.auth.SimpleAclAuthorizer"))
    text = standard_authorizer;

  if (known.foreign == nullptr) {
    TRY(set_broker_config(config, usual_key(without_listener_prefix(key)), value.derived(text)));
  } else if (known.foreign->is_usual(text)) {
    return {};
  } else if (known.foreign->is_retired) {
    config.warnings.push_back(std::string(key) +
                              " has no effect here: " + std::string(known.reason));
    return {};
  }
  if (known.effect == KeyEffect::harmless) config.keys_without_effect.emplace(key);
  return {};
}

Result<> read_properties(BrokerConfig& config, std::string_view file_name, std::string_view text) {
  startup::SettingList settings = TRY(startup::settings_in_file(file_name, text));
  return startup::apply_settings(config, settings.all());
}

}  // namespace faultline
