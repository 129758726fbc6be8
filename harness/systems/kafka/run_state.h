// What the parts of a run share: the recorder of the history, the time, and who the brokers are.
//
// The state outlives every node: a client that is killed in the middle of an operation leaves it without a completion, which is
// what the history has to say about it.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "broker/client/config.h"
#include "broker/client/error.h"
#include "broker/client/record.h"
#include "checkers/finding_list.h"
#include "checkers/history.h"
#include "checkers/invariants/log_invariants.h"
#include "harness/run/run.h"
#include "harness/systems/kafka/damage_ledger.h"
#include "harness/systems/kafka/group_ledger.h"
#include "harness/systems/kafka/monitors/rule_sets.h"
#include "harness/systems/kafka/remade_topics.h"
#include "harness/systems/kafka/setting_changes.h"
#include "harness/systems/kafka/spec/spec.h"
#include "sim/world.h"

namespace faultline::harness {

/// An error that no fault explains: a defect of the program under test, or of the harness.
struct Surprise {
  Time at;
  std::string node;
  std::string variant;
  std::string what;
};

struct Calm;
class SecureCluster;

struct RunState {
  explicit RunState(Run& of_run)
      : run(of_run),
        scenario(run.scenario),
        spec(spec_of(scenario)),
        seed(run.seed),
        world(run.world),
        seen_inside(scenario.tolerate, findings_spelled_out) {}

  Time now() const { return world.now(); }
  /// The invariants of the servers need not hold beyond the fault model.
  bool checks_invariants() const { return spec.checks.invariants && !run.is_beyond_fault_model(); }
  checkers::PartitionIndex history_partition(const TopicPartition& partition);
  /// That of the topic with this id, of several that had the name one after the other.
  checkers::PartitionIndex history_partition(const TopicPartition& partition, const Uuid& topic_id);
  /// What a consumer says that goes to `offset`: it does not know in which of them that will be.
  std::vector<checkers::LogRecord> positions_in(const TopicPartition& partition, std::int64_t offset);
  /// A record was read there. Call it before the poll is completed.
  void note_read(checkers::PartitionIndex partition, std::int64_t number);
  /// `node` is about to delete the topic, and to make it again: what is known of it is over.
  void topic_goes(const std::string& topic, const std::string& node);
  /// A process of the history for `client`; every start of a client is a new one.
  std::int32_t new_process(const std::string& client);
  /// The records that have numbers of this client (harness/systems/kafka/workloads/record_number.h) are those of `client`.
  void name_sender(std::uint32_t number, const std::string& client);
  /// `variant`: a stable id of what went wrong (checkers/verdict.h).
  void surprise(const std::string& node, std::string variant, std::string what) {
    surprises.push_back({now(), node, std::move(variant), std::move(what)});
  }
  /// The same for an error that a client got. `context` begins the sentence.
  void surprise_at(const std::string& node, const client::ClientError& error, const std::string& context = {});
  /// Takes down what a look at the system from the inside has found just now.
  void report(std::vector<checkers::Finding> findings);
  /// The same for a look that has applied the rules of `set` to so many things, which are counted.
  void report(const checkers::RuleSet& set, std::vector<checkers::Finding> findings, std::uint64_t things = 1);
  /// Notes errors that a client must never see, whatever the faults.
  void judge_error(const std::string& node, const client::ClientError& error);
  /// All partitions of those topics (of all topics if there are none), in order.
  std::vector<TopicPartition> partitions_of(const std::vector<std::string>& topics) const;
  client::ClusterConfig cluster_config(const std::string& client_id, Duration request_timeout) const;
  /// The same for a client of the workload, which behaves as the scenario's `like` says.
  client::ClusterConfig application_config(const std::string& client_id, Duration request_timeout) const;
  /// Whether the topic syncs before it acknowledges.
  bool syncs(const std::string& topic) const;
  std::int32_t min_insync_replicas(const std::string& topic) const;
  bool allows_unclean_election(const std::string& topic) const;
  /// What was acknowledged of a partition, by offset.
  std::vector<checkers::RecordAt> acknowledged_in(const TopicPartition& partition) const;
  RandomSource client_source(const std::string& node) const { return world.root_random().child("client").child(node); }

  std::string_view topic_setting(std::string_view topic, std::string_view key, std::string_view broker_key,
                                 std::string_view standard) const;

  // What is seen from the inside is looked for ten times a second, and the fault that led to it usually lasted some seconds.
  static constexpr Duration sighting_background = 5s;
  static constexpr std::uint32_t findings_spelled_out = 8;  // of each anomaly

  // Constant after construction.
  Run& run;
  const Scenario& scenario;
  const KafkaSpec& spec;
  const std::uint64_t seed;
  sim::World& world;
  /// The id of the topic of this name, once none but that can take a write.
  std::function<std::optional<Uuid>(const std::string& topic)> sole_topic;
  std::function<Calm()> calm;

  // Volatile.
  checkers::HistoryRecorder recorder;
  std::vector<Surprise> surprises;
  checkers::FindingList seen_inside;  // times are since the start of the run
  std::map<TopicPartition, checkers::PartitionIndex> partition_ids;
  /// What was asked to be deleted: records below it are owed no more.
  std::map<TopicPartition, std::int64_t> deleted_below;
  /// What was answered as deleted: records below it are not to be read again.
  std::map<TopicPartition, std::int64_t> gone_below;
  /// The settings of the topics that clients have made during the run, by topic. topic_setting() looks here first.
  std::map<std::string, std::map<std::string, std::string>, std::less<>> made_topics;
  SettingChanges settings;
  GroupLedger groups;
  DamageLedger damage;
  SecureCluster* security = nullptr;  // with `cluster.secure`
  /// When an admin last asked for a server to become a voter, by its id. It may become one for as long as the request may be on
  /// its way.
  std::map<std::int32_t, Time> asked_to_vote;
  RemadeTopics remade;
  /// Where a consumer that had been reading another log of the same name went on in this one: it was right to skip what lies
  /// below.
  std::map<checkers::PartitionIndex, std::int64_t> entered_at;
  /// Where a record was sent to, by its number, while topics can go; `settled` if it is there and nowhere else.
  struct SentTo {
    checkers::PartitionIndex partition;
    bool settled = false;
  };
  std::map<std::int64_t, SentTo> sent_to;
  std::set<std::pair<checkers::PartitionIndex, std::int64_t>> strays;  // that turned up in another log of the same name
  /// Acknowledged records: offset to number.
  std::map<TopicPartition, std::map<std::int64_t, std::int64_t>> acknowledged;
  /// Replicas that the controller took from a broker, by partition and node id, and whether it gave them back. An entry stays
  /// until then, and until that broker's logs are read in full: it may come back with the log that it had, and drop it only
  /// after.
  std::map<std::pair<checkers::Subject, std::int32_t>, bool> taken_away;
  /// What leaders have proposed for an ISR: the partition, its partition epoch, and the broker epoch of the member.
  std::set<std::tuple<TopicPartition, std::int64_t, std::int64_t>> vouched_for;
  /// Processes of the history that send with idempotence.
  std::vector<std::int32_t> idempotent_processes;
  std::int32_t next_process = 0;
  std::uint32_t conformance_tests = 0;  // that have begun
  bool stopping = false;                // clients finish what they are doing, and begin nothing new
  bool auditing = false;                // all servers have lost power for the last time
};

}  // namespace faultline::harness
