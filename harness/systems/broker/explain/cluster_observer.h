// ClusterObserver records the cluster internals that a report shows: elections, in-sync sets,
// replication lag, the leaders of all logs, and every state of the replicas of some. It inspects a
// process after each of the process's turns, so it misses no state. It performs no checks.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "broker/node/broker.h"
#include "harness/run/run.h"
#include "harness/systems/broker/deployment.h"
#include "harness/systems/broker/explain/kafka_decoder.h"
#include "harness/systems/broker/explain/replica_scan.h"
#include "harness/systems/broker/explain/transaction_observer.h"
#include "harness/why/run_record.h"
#include "reports/html/log_recorder.h"
#include "sim/world.h"

namespace faultline::harness {

class ClusterObserver {
 public:
  /// `run` is an earlier run of the same seed. The observer follows the replicas of `partition`, or
  /// of the metadata log if no partition is given. It also keeps those of the partitions in
  /// `named`, and of a few others.
  ClusterObserver(const RunRecord& run, std::optional<TopicPartition> partition,
                  std::vector<std::string> named);

  /// Requires: the observer outlives `world`.
  void attach(sim::World& world, harness::BrokerOn broker_on);
  const TopicNames& topics() const { return topics_; }
  void add_to(reports::Diagram& diagram) &&;

 private:
  struct Lag {
    std::int64_t of_isr = 0;
    std::int64_t of_all = 0;
  };
  struct Log {
    reports::LogRecorder recorder;
    bool keeps_states = false;
    std::optional<metadata::PartitionRecord> decided{};
    std::map<std::string, std::int64_t> ends{};  // The log end offset of each node.
    std::optional<Lag> lag{};                    // It is reset by each change.
  };

  Log& log_called(const std::string& name);
  Time now() const { return world_->now() - run_.set_up_time; }
  static std::vector<std::string> names_of(const std::vector<std::int32_t>& ids);
  void check_one(sim::NodeId node);
  void check_metadata(const metadata::ClusterImage& image);
  void check_quorum(const std::string& node, const raft::Core& core);
  void note_decision(Log& log, const metadata::PartitionRecord& record);
  void note_state(reports::LogRecorder& recorder, const std::string& node,
                  reports::ReplicaState state);
  void note_down(const std::string& node);
  static Lag lag_of(Log& log);
  void sample_lag();

  // These members are constant after attach().
  const RunRecord& run_;
  const std::optional<TopicPartition> partition_;
  const std::string followed_;  // The name of the log that the finding is about.
  const std::vector<std::string> named_;
  sim::World* world_ = nullptr;
  harness::BrokerOn broker_on_;
  // The last observed state.
  std::int64_t applied_ = -1;
  std::map<std::string, std::int32_t> led_terms_;  // The term that each node last led.
  std::vector<ReplicaScan> scans_;                 // By node.
  std::size_t other_logs_ = 0;  // The logs that keep their states without being named.
  Time next_sample_ = Time::min();
  // The recorded data.
  TopicNames topics_;
  std::map<std::string, Log> logs_;
  TransactionObserver transactions_;
  std::vector<reports::Mark> marks_;
  reports::Plot lag_{
      "Replication lag", "records behind the leader", {"in-sync replicas", "all replicas"}};
};

}  // namespace faultline::harness
