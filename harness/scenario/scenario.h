// A scenario: what is put on trial, what is done to it, and what must hold. Plain data.
//
// A run is a pure function of a scenario and a seed. What may differ from seed to seed is written as a Range, a list of choices,
// or a family of drawn faults; draw.h turns those into the explicit faults and values of one seed, which again make a scenario.
// docs/testing/scenarios.md is the reference; fields.h says under which names the members are read and written.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/random.h"
#include "base/time.h"
#include "checkers/verdict.h"
#include "harness/faults/fault_kind.h"
#include "harness/systems/kafka/group_spec.h"

namespace faultline::harness {

/// A value of the broker's configuration, as text, whatever its type in the file.
struct ConfigText {
  std::string text;

  bool operator==(const ConfigText&) const = default;
};

/// What a table of the file names, and what it says of each.
template <class T>
using Named = std::map<std::string, T, std::less<>>;
using ConfigMap = Named<ConfigText>;

struct Cluster {
  Range<std::int64_t> brokers{1, 1};
  Range<std::int64_t> voters{0, 0};   // of the quorum; 0: as many as brokers, three at most, an odd number
  Range<bool> dedicated_controllers;  // voters are processes of their own; else the first brokers
  Range<std::int64_t> racks{0, 0};    // brokers are spread over so many; 0: none
  ConfigMap config;                   // Kafka's names
  ConfigMap first_config;             // on top, until a process restarts

  bool operator==(const Cluster&) const = default;
};

/// The links between nodes when no fault is in force.
struct NetworkModel {
  Range<Duration> latency{100us, 500us};

  bool operator==(const NetworkModel&) const = default;
};

/// The disks of the brokers when no fault is in force.
struct DiskModel {
  Range<Duration> read_latency{50us, 200us};
  Range<Duration> write_latency{20us, 100us};
  Range<Duration> sync_latency{200us, 2ms};
  std::int64_t capacity_bytes = 0;  // 0: unlimited
  bool spare_last_copy = false;  // damage strikes only data of which a good copy remains (harness/systems/kafka/damage_guard.h)

  bool operator==(const DiskModel&) const = default;
};

struct Topic {
  std::string name;
  Range<std::int64_t> partitions{1, 1};
  std::int64_t replication = 0;  // 0: as many as brokers, three at most
  ConfigMap config;

  bool operator==(const Topic&) const = default;
};

enum class Acks : std::uint8_t { none, leader, all };
enum class Codec : std::uint8_t { none, gzip, snappy, lz4, zstd };

/// `count` clients that each send `batch` records, wait for `every`, and send again.
struct Producer {
  std::string name;
  std::int64_t count = 1;
  std::vector<std::string> topics;  // empty: all
  Range<Duration> every{10ms, 50ms};
  Range<std::int64_t> batch{1, 5};
  std::int64_t keys = 0;   // distinct keys; 0: records without a key
  Ratio tombstones{0, 1};  // the share of records without a value
  Range<std::int64_t> value_bytes{16, 200};
  Acks acks = Acks::all;
  bool idempotent = true;                  // where acks is all
  std::vector<Codec> codecs{Codec::none};  // one is drawn for each send
  std::int64_t in_flight = 1;              // sends that may be under way at once
  Duration request_timeout = 1s;
  Duration delivery_timeout = 5s;
  std::int64_t sends = 0;  // how many in all; 0: until the end

  bool operator==(const Producer&) const = default;
};

enum class StartAt : std::uint8_t { earliest, latest };

/// `count` clients that each read every partition of their topics, by assignment.
struct Consumer {
  std::string name;
  std::int64_t count = 1;
  std::vector<std::string> topics;  // empty: all
  StartAt start = StartAt::earliest;
  Range<Duration> every{1ms, 20ms};  // between polls
  Duration max_wait = 200ms;
  std::int64_t min_bytes = 1;
  std::int64_t max_bytes = 1 << 20;
  Duration seek_every{};  // on average; 0s: never

  bool operator==(const Consumer&) const = default;
};

enum class AdminAction : std::uint8_t {
  create_topic,
  delete_topic,
  create_partitions,
  delete_records,
  list_offsets,
  reassign,          // a partition's replicas move to other brokers
  alter_config,      // a topic of the scenario gets another size of segments, and another min.insync.replicas
  preferred_leader,  // a partition is led by the first of its replicas again, if that is in sync
  change_voters,     // a voter of the quorum is removed, or one that is none any more is added again
  recreate_topic,    // a topic of the scenario is deleted, and made again under the same name
};

/// `count` clients that each do one of `actions` every so often, on topics of their own; what concerns records and replicas on
/// those of the scenario.
struct Admin {
  std::string name;
  std::int64_t count = 1;
  Range<Duration> every{200ms, 2s};
  std::vector<AdminAction> actions{AdminAction::create_topic, AdminAction::delete_topic};

  bool operator==(const Admin&) const = default;
};

/// A fault with those parameters that the scenario states; the rest is in fault_infos().
struct FaultParameters {
  std::string node;  // "broker-0", "reader-1", one of "brokers", "controllers", "clients", or a target; empty: one of the brokers
  std::string peer;  // the other end of a link, or all other "servers", "all brokers", "all voters"; empty: all other nodes
  std::string when;  // a coverage probe: the fault waits until a node reaches it; empty: it does not wait
  std::optional<Range<Duration>> delay;  // from the moment when the awaited probe or target is there to the fault
  std::optional<Range<Duration>> lasts;
  std::optional<Range<Duration>> restart_after;
  std::optional<Range<Duration>> latency;
  std::optional<Range<Duration>> by;
  std::optional<Range<std::int64_t>> count;
  std::optional<Range<std::int64_t>> ppm;
  std::optional<Range<std::int64_t>> factor;
  std::optional<Ratio> share;
  std::string path;  // empty: any file

  bool operator==(const FaultParameters&) const = default;
};

/// A fault at a stated time, counted from the start of the trial (the cluster is up, its topics exist).
struct FaultSpec : FaultParameters {
  FaultKind kind = FaultKind::power_loss;
  Range<Duration> at;
  /// Names the streams of its draws, so that they stay when other faults go. Empty: kind and time.
  std::string id;

  bool operator==(const FaultSpec&) const = default;
};

/// Faults of one kind at random times: exponential intervals with the mean `every`.
struct FaultFamily : FaultParameters {
  std::optional<FaultKind> kind;  // empty: the one that the family is named after
  Duration every = 5s;

  bool operator==(const FaultFamily&) const = default;
};

struct Chaos {
  Duration from{};                  // when the first fault may begin
  std::optional<Duration> until{};  // when the last one may; empty: the end of the trial
  Ratio intensity{1, 1};            // 1/2: half as many faults of every family
  Named<FaultFamily> families;

  bool operator==(const Chaos&) const = default;
};

/// From `at` on, the run has fresh random streams: other latencies, other pauses of clients, other losses at a power failure.
/// Until then it is the run without the branch, event for event. Faults keep their times.
struct Branch {
  Duration at{};
  std::int64_t seed = 1;
  bool calm = false;  // no fault begins from `at` on; those in force take their course

  bool operator==(const Branch&) const = default;
};

/// A value of the broker's configuration that is drawn for each seed. Exactly one of the two is set.
struct Knob {
  std::optional<Range<std::int64_t>> range;
  std::vector<ConfigText> one_of;

  bool operator==(const Knob&) const = default;
};

/// What each seed switches on or off with even odds.
enum class SwarmGroup : std::uint8_t { chaos, knobs, clients, code };

/// Which judges look at the run, and what they require.
struct Checks {
  bool log = true;                        // the history of the clients
  bool invariants = true;                 // the logs of the brokers, from the inside
  std::optional<Duration> produce_p99{};  // 99 of 100 sends are acknowledged within it
  std::vector<std::string> tolerate;      // and duplicates, unless every producer is idempotent
  std::vector<std::string> forbid;        // failures, although no promise of the broker rules them out
  std::int64_t min_deletions = 0;         // so often retention has shortened a log, or the run is vacuous
  std::int64_t min_started_over = 0;      // and so often a follower came back behind the start of its leader's log
  std::int64_t min_recreated = 0;         // and so often a topic of the scenario was made again
  std::int64_t min_compactions = 0;       // and so often a replica was compacted
  std::int64_t min_disks_freed = 0;       // and so often a node whose disk was full had room again
  std::int64_t min_assignments = 0;       // and so often a member of a group was given partitions
  std::int64_t min_commits = 0;           // and so often offsets were committed
  std::int64_t min_transactions = 0;      // and so often a transaction
  checkers::Requirements require;

  bool operator==(const Checks&) const = default;
};

enum class Measure : std::uint8_t {
  produce_latency,      // from a send to its acknowledgement
  end_to_end_latency,   // from a send to the first poll that returns its record
  throughput,           // acknowledged records in each second
  consumer_lag,         // acknowledged records of a partition that no consumer has read yet
  replica_lag,          // records by which a running replica is behind its leader
  time_without_leader,  // of a partition, at a stretch
};

/// A promise of the scenario's author: a bound on a measure.
struct Property {
  std::string name;  // empty: that of the measure
  Measure measure = Measure::produce_latency;
  std::optional<ConfigText> at_most;  // a duration or a number, as the measure is
  std::optional<ConfigText> at_least;
  Ratio share{1, 1};                // of the samples must keep the bounds
  std::vector<std::string> topics;  // empty: all
  Duration from{};
  std::optional<Duration> until;  // empty: the end of the trial

  bool operator==(const Property&) const = default;
};

/// The nodes of a system that is not the broker (docs/testing/your-own-system.md). Its servers take the place of the brokers.
struct OwnSystem {
  std::vector<std::string> servers;
  std::vector<std::string> clients;

  bool operator==(const OwnSystem&) const = default;
};

/// What the run must come to. Without a finding: valid.
struct Expect {
  std::string finding;            // the anomaly that must be found
  std::optional<Ratio> share;     // in this share of the seeds; empty: in at least one
  std::vector<std::string> also;  // anomalies that may come with it

  bool operator==(const Expect&) const = default;
};

/// Who has to make progress after the faults.
enum class CoreKind : std::uint8_t {
  all,       // all servers are well again
  majority,  // first a majority of voters and brokers, drawn, while the rest is frozen; then all servers
  either,    // one of the two, drawn
};

struct Liveness {
  Duration bound = 30s;  // after everything healed, all reads must be done within it; of a majority as well, before that
  std::optional<Duration> write_stall{};  // how long a partition that is written to may take no write, faults or not
  std::optional<Duration> ownership{};    // so long after the last fault or change of members, each partition has an owner
  CoreKind core = CoreKind::all;
  std::int64_t min_demanded = 0;  // partitions of which a majority must owe progress, or the run is vacuous

  bool operator==(const Liveness&) const = default;
};

struct Scenario {
  std::string name;         // that of the file unless it is stated
  Duration duration = 30s;  // of the trial; healing and final reads come after it
  /// The names of the known bugs that are armed in the run.
  std::vector<std::string> bugs;
  /// Servers now and then do something rare that they are free to do at any time (Buggify in runtime/env.h).
  bool buggify = false;
  /// Of several fibers of a process that are ready, any may be the next; else the one that has waited longest.
  bool random_schedule = false;
  Cluster cluster;
  OwnSystem system;
  NetworkModel network;
  DiskModel disk;
  std::vector<Topic> topics;
  std::vector<Producer> producers;
  std::vector<Consumer> consumers;
  std::vector<Admin> admins;
  std::vector<Group> groups;
  std::vector<Pipeline> pipelines;
  std::vector<FaultSpec> faults;
  Chaos chaos;
  std::vector<Branch> branches;
  Named<Knob> knobs;
  std::vector<SwarmGroup> swarm;
  Checks checks;
  std::vector<Property> properties;
  Expect expect;
  Liveness liveness;

  bool operator==(const Scenario&) const = default;
};

/// The kind of a family: stated, or else the one that it is named after.
std::optional<FaultKind> family_kind(std::string_view name, const FaultFamily& family);

/// Controllers that are processes of their own have node ids from here on: above those of all brokers.
inline constexpr std::int64_t first_controller_id = 1000;

/// The names of all nodes of a scenario: "broker-0", "controller-1000" if controllers are apart, then "NAME-0", "NAME-1" for
/// each client. Of a scenario that is not drawn: as many as there can be.
std::vector<std::string> broker_names(const Scenario& scenario);
/// Brokers, then controllers that are processes of their own.
std::vector<std::string> server_names(const Scenario& scenario);
/// Those servers that are the quorum's first voters.
std::vector<std::string> voter_names(const Scenario& scenario);
/// How many replicas the partitions of a topic have.
std::int64_t replication_of(const Scenario& scenario, const Topic& topic);
std::vector<std::string> client_names(const Scenario& scenario);

}  // namespace faultline::harness
