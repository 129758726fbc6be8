// KafkaSpec holds the scenario tables that describe a Kafka cluster, its topics, its clients and
// their checks. It is plain data.
//
// docs/guides/testing/scenarios.md is the reference. keys.cc maps the members to the keys of a
// scenario file.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/topic_partition.h"
#include "checkers/verdict.h"
#include "harness/programs/program.h"
#include "harness/programs/program_spec.h"
#include "harness/scenario/scenario.h"
#include "harness/systems/kafka/spec/groups.h"

namespace faultline::harness {

using ConfigMap = Named<ConfigText>;

/// Selects the product whose behaviour the servers and clients imitate (like.h).
enum class Like : std::uint8_t { faultline, kafka_3, kafka_4 };

struct Cluster {
  Range<std::int64_t> brokers{1, 1};
  /// Unless it is 0, only this many brokers run from the start, and add_broker starts the others.
  std::int64_t first_brokers = 0;
  /// The size of the quorum. With 0, it follows the number of brokers, but is odd and at most
  /// three.
  Range<std::int64_t> voters{0, 0};
  /// Whether the voters are separate processes. Otherwise the first brokers are the voters.
  Range<bool> dedicated_controllers;
  /// Brokers are spread over this many racks. The value 0 means no racks.
  Range<std::int64_t> racks{0, 0};
  Range<std::int64_t> directories{1, 1};  // The number of data directories of each broker.
  bool secure = false;     // Whether the cluster uses TLS, SCRAM and ACLs (secure_cluster.h).
  ConfigMap config;        // The server settings, under Kafka's names.
  ConfigMap first_config;  // These settings override `config` until a process restarts.
  ProgramSpec program;     // A program that replaces our own broker (program_brokers.h).

  bool operator==(const Cluster&) const = default;
};

struct Topic {
  std::string name;
  Range<std::int64_t> partitions{1, 1};
  std::int64_t replication = 0;  // The value 0 means one replica per broker, up to three.
  ConfigMap config;
  /// If set, the topic gets its last partition only at this time of the workload.
  std::optional<Duration> grows_at{};
  /// Unless it is 0, the topic is created with this many, and add_partitions adds the others.
  std::int64_t first_partitions = 0;

  bool operator==(const Topic&) const = default;
};

enum class Acks : std::uint8_t { none, leader, all };
enum class Codec : std::uint8_t { none, gzip, snappy, lz4, zstd };

/// `count` clients that each send `batch` records, wait for `every`, and send again.
struct Producer {
  std::string name;
  std::int64_t count = 1;
  std::vector<std::string> topics;  // An empty list means all topics.
  Range<Duration> every{10ms, 50ms};
  /// Sends per second on a fixed schedule, in place of `every`, or 0. The partitions take turns,
  /// and `in_flight` counts for each.
  std::int64_t rate = 0;
  Range<std::int64_t> batch{1, 5};
  std::int64_t keys = 0;   // The number of distinct keys, or 0 for records without a key.
  Ratio key_skew{0, 1};    // See sample_key().
  Ratio tombstones{0, 1};  // The share of records without a value.
  Range<std::int64_t> value_bytes{16, 200};
  Acks acks = Acks::all;
  bool idempotent = true;                  // This setting applies only with acks=all.
  std::vector<Codec> codecs{Codec::none};  // Each send samples one of these codecs.
  std::int64_t in_flight = 1;              // The number of sends that may be in flight at once.
  std::int64_t requests_in_flight = 5;     // max.in.flight.requests.per.connection
  std::int64_t retries = INT32_MAX;
  // For unset times, times_of() in like.h supplies the defaults.
  std::optional<Duration> request_timeout{};
  std::optional<Duration> delivery_timeout{};
  std::optional<Duration> linger{};
  std::optional<Duration> metadata_max_age{};
  Duration from{};         // The producer sends nothing before this time in the workload.
  std::int64_t sends = 0;  // The total number of sends, or 0 to send until the workload ends.
  /// Whether each send is a transaction, whose records each pick their own partition. Its id is
  /// the name of the node. The other three members need it.
  bool transactional = false;
  Ratio abort{0, 1};                // The share of transactions that are aborted on purpose.
  Range<Duration> work{1ms, 20ms};  // How long a transaction stays open after its records.
  std::optional<Duration> transaction_timeout{};

  bool operator==(const Producer&) const = default;
};

/// `count` clients that each read every partition of their topics, by assignment.
struct Consumer {
  std::string name;
  std::int64_t count = 1;
  std::vector<std::string> topics;  // An empty list means all topics.
  StartAt start = StartAt::earliest;
  Range<Duration> every{1ms, 20ms};  // The time between polls.
  Duration max_wait = 200ms;
  std::int64_t min_bytes = 1;
  std::int64_t max_bytes = 1 << 20;
  Duration seek_every{};                 // The average time between seeks, or 0s for no seeks.
  std::optional<Isolation> isolation{};  // If it is unset, isolation_of() decides.
  std::string rack{};  // client.rack. If it is empty, ClusterTraits::consumer_racks decides.

  bool operator==(const Consumer&) const = default;
};

enum class AdminAction : std::uint8_t {
  create_topic,
  delete_topic,
  create_partitions,
  delete_records,
  list_offsets,
  reassign,      // Moves a partition's replicas to other brokers.
  alter_config,  // Changes the segment size and min.insync.replicas of a scenario topic.
  /// Makes a partition's first replica the leader again, if that replica is in sync.
  preferred_leader,
  move_coordinator,  // Like `reassign`, for a partition of an internal topic.
  change_voters,     // Removes a voter from the quorum, or adds a former voter again.
  recreate_topic,    // Deletes a scenario topic and creates it again under the same name.
  /// Grants or revokes a user's password, certificate or ACL, or gives a server a new certificate.
  change_access,
  try_access,  // Sends a request as a user who may or may not have the required right.
  // Conformance tests, in the order of workloads/conformance.h.
  test_classic_group,
  test_consumer_group,
  test_offsets,
  test_transaction,
  test_cleanup,
  test_topic,
  play_script,    // Runs one test from the admin's `scripts`.
  odd_requests,   // One round of legal requests with odd fields (odd/odd_client.h).
  raise_feature,  // Raises one finalized feature, as far as the asked broker supports.
  /// Changes a setting of one of the admin's own topics, or states a default of all brokers anew.
  change_settings,
};

/// `count` clients that each periodically perform one of `actions` on their own topics. Actions on
/// records and replicas use the scenario's topics.
struct Admin {
  std::string name;
  std::int64_t count = 1;
  Range<Duration> every{200ms, 2s};
  std::vector<AdminAction> actions{AdminAction::create_topic, AdminAction::delete_topic};
  std::vector<std::string> scripts{};  // The scripts that play_script uses.
  /// Whether it performs each action and each test of its scripts once, in order. The workload ends
  /// with the last one.
  bool once = false;

  bool operator==(const Admin&) const = default;
};

/// actions.cc has the name, the keys and the meaning of each.
enum class ActionKind : std::uint8_t {
  reassign,
  preferred_leader,
  unclean_leader,  // ElectLeaders of the type UNCLEAN (KIP-460).
  alter_config,
  delete_records,  // Deletes all records that the partition has by then.
  recreate_topic,
  reset_offsets,
  cancel_reassignment,
  add_broker,
  drain_broker,
  add_partitions,
  set_quota,
  stop_member,
};

/// One administrative action, at a stated time or as a step.
struct TimedAction {
  std::string name;  // A fault's `when` can wait for it. It may be empty.
  Duration at{};
  ActionKind kind = ActionKind::reassign;
  std::string partition;  // Such as "orders-0".
  /// Without it, alter_config changes all brokers.
  std::string topic;
  std::vector<std::int64_t> replicas;  // The ids of brokers.
  ConfigMap config;
  std::string group{};
  // Where reset_offsets puts the group. Exactly one of the two is set.
  std::optional<StartAt> to{};
  std::optional<std::int64_t> offset{};
  std::optional<std::int64_t> broker{};
  std::optional<std::int64_t> partitions{};  // The new total. If it is unset, the topic gets all.
  std::string client{};                      // A node, or a table for all of its nodes.
  std::optional<Duration> restart_after{};   // If it is unset, the healing starts the member.
  std::optional<Duration> timeout{};         // If it is unset, the end of the workload.

  bool operator==(const TimedAction&) const = default;
};

/// A broker setting whose value is sampled for each seed. Exactly one of the two members is set.
struct Knob {
  std::optional<Range<std::int64_t>> range;
  std::vector<ConfigText> one_of;

  bool operator==(const Knob&) const = default;
};

/// Selects the checkers for the run, and states what they require.
struct Checks {
  bool log = true;           // Whether to check the history of the clients.
  bool linearizable = true;  // Whether to read the ends of the logs, and check real-time order.
  bool invariants = true;    // Whether to check the brokers' logs from the inside.
  /// The time within which 99% of sends must be acknowledged.
  std::optional<Duration> produce_p99{};
  /// Anomalies that fail the run even though they break no guarantee of the broker.
  std::vector<std::string> forbid;
  /// The run is vacuous unless it reaches each of the minimum counts below. The first counts how
  /// often retention shortened a log.
  std::int64_t min_deletions = 0;
  /// The minimum number of times that a follower comes back below its leader's log start.
  std::int64_t min_started_over = 0;
  /// The minimum number of times that a scenario topic is recreated.
  std::int64_t min_recreated = 0;
  std::int64_t min_compactions = 0;  // The minimum number of times that a replica is compacted.
  std::int64_t min_disks_freed = 0;  // The minimum number of times that a full disk has room again.
  /// The minimum number of times that a group member is given partitions.
  std::int64_t min_assignments = 0;
  std::int64_t min_commits = 0;       // The minimum number of offset commits.
  std::int64_t min_transactions = 0;  // The minimum number of committed transactions.
  std::int64_t min_accepted = 0;      // The minimum number of records that share groups accept.
  /// This minimum applies to both allowed and refused attempts.
  std::int64_t min_access_attempts = 0;
  checkers::Requirements require;

  bool operator==(const Checks&) const = default;
};

/// Selects the servers that must make progress after the faults.
enum class CoreKind : std::uint8_t {
  all,  // All servers are healthy again.
  /// First a random majority of voters and brokers must make progress while the rest is frozen;
  /// then all servers must.
  majority,
  either,  // The seed chooses one of the two kinds above.
};

struct Liveness {
  /// The longest time that a partition with producers may accept no write, even during faults.
  std::optional<Duration> write_stall{};
  /// Each partition must have an owner this long after the last fault or membership change.
  std::optional<Duration> ownership{};
  CoreKind core = CoreKind::all;
  /// The run is vacuous unless the majority is required to make progress on this many partitions.
  std::int64_t min_demanded = 0;

  bool operator==(const Liveness&) const = default;
};

struct KafkaSpec {
  Like like = Like::faultline;
  bool old_versions = false;  // Whether each client of the workload picks random request versions.
  Cluster cluster;
  /// Whether faults damage only data that has another good copy (damage_guard.h).
  bool spare_last_copy = false;
  std::vector<Topic> topics;
  std::vector<Producer> producers;
  std::vector<Consumer> consumers;
  std::vector<Admin> admins;
  std::vector<TimedAction> actions;
  std::vector<Group> groups;
  std::vector<Pipeline> pipelines;
  std::vector<ShareGroup> share_groups;
  std::vector<Program> programs;
  Named<Knob> knobs;
  Checks checks;

  Liveness liveness;
};

void describe(Fields& fields, KafkaSpec& spec);
EnumNames<Like> names_of(Like);
EnumNames<Codec> names_of(Codec);
EnumNames<Assignor> names_of(Assignor);
EnumNames<Isolation> names_of(Isolation);
EnumNames<AdminAction> names_of(AdminAction);
EnumNames<ActionKind> names_of(ActionKind);
EnumNames<CoreKind> names_of(CoreKind);
EnumNames<StartAt> names_of(StartAt);

/// Requires: the scenario's system is Kafka.
inline KafkaSpec& spec_of(Scenario& scenario) { return scenario.spec.as<KafkaSpec>(); }
inline const KafkaSpec& spec_of(const Scenario& scenario) { return scenario.spec.as<KafkaSpec>(); }

bool has_program_brokers(const Scenario& scenario);
/// Returns whether the [[program]] tables are a test of `faultline app`. Otherwise they are servers
/// that stand beside the brokers of [cluster.program], such as an object store.
bool has_applications(const Scenario& scenario);
/// Returns whether one of them is the workload of a client library, which is the suspect.
bool tests_library(const Scenario& scenario);

/// Returns whether any admin of the scenario has `action` among its actions, or an [[action]] does
/// the same.
bool any_admin_does(const Scenario& scenario, AdminAction action);
bool has_conformance_tests(const Admin& admin);
bool writes_to(const Producer& producer, std::string_view topic);
Isolation isolation_of(const Scenario& scenario, const Consumer& consumer);

/// The node that performs the [[action]] tables.
inline constexpr std::string_view operator_name = "operator";
/// Returns the action's partition, or its topic with the partition 0.
TopicPartition partition_of(const TimedAction& action);
/// Continues a sentence that begins with "an operator": "moved orders-0 to brokers 3 and 4".
std::string action_text(const TimedAction& action);

/// The node ids of dedicated controllers start here, above the ids of all brokers.
inline constexpr std::int64_t first_controller_id = 1000;

inline constexpr std::uint16_t broker_port = 9092;
inline constexpr std::uint16_t controller_port = 9093;

/// Returns whether the named server is a broker and not a dedicated controller.
bool is_broker(const std::string& name);

/// Returns a server's node id, which is the N in broker-N or controller-N.
std::int32_t server_id(const std::string& name);

/// Returns the host name that a server advertises when the scenario has a [[program]].
std::string address_for_program(const Scenario& scenario, const std::string& server);

/// Whether there is more than one process.
bool is_cluster(const Scenario& scenario);

/// The nodes of a scenario are named "broker-0", "controller-1000" for dedicated controllers, and
/// "NAME-0", "NAME-1" for each client. If the scenario has not been sampled, these functions return
/// every name that it can have.
std::vector<std::string> broker_names(const Scenario& scenario);
/// Returns the brokers, followed by the dedicated controllers.
std::vector<std::string> server_names(const Scenario& scenario);
/// Returns the quorum's initial voters.
std::vector<std::string> voter_names(const Scenario& scenario);
/// Returns a name such as "rack-0", or an empty string if there are no racks. Brokers and dedicated
/// controllers are each spread over all racks.
std::string rack_of(const Scenario& scenario, const std::string& server);
/// Returns with how many partitions the topic is created.
std::int64_t first_partitions_of(const Topic& topic);
/// How many replicas the partitions of a topic have.
std::int64_t replication_of(const Scenario& scenario, const Topic& topic);
std::vector<std::string> client_names(const Scenario& scenario);

}  // namespace faultline::harness
