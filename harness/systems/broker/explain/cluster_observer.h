// ClusterObserver records the cluster internals that a report shows: elections, in-sync sets,
// replication lag, and every state of the replicas of some logs. It inspects a process after each
// of the process's turns, so it misses no state. It performs no checks.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "broker/node/broker.h"
#include "harness/run/run.h"
#include "harness/systems/broker/deployment.h"
#include "harness/systems/broker/explain/kafka_decoder.h"
#include "harness/systems/broker/explain/transaction_observer.h"
#include "harness/why/run_record.h"
#include "reports/html/log_recorder.h"
#include "sim/world.h"

namespace faultline::harness {

class ClusterObserver {
 public:
  /// `run` is an earlier run of the same seed. The observer follows the replicas of `partition`, or
  /// of the metadata log if no partition is given.
  ClusterObserver(const RunRecord& run, std::optional<TopicPartition> partition);

  /// Requires: the observer outlives `world`.
  void attach(sim::World& world, harness::BrokerOn broker_on);
  const TopicNames& topics() const { return topics_; }
  void add_to(reports::Diagram& diagram) &&;

 private:
  Time now() const { return world_->now() - run_.set_up_time; }
  static std::vector<std::string> names_of(const std::vector<std::int32_t>& ids);
  void check_one(sim::NodeId node);
  void check_metadata(const metadata::ClusterImage& image);
  void check_quorum(const std::string& node, const raft::Core& core);
  void note_decision(const std::string& partition, const metadata::PartitionRecord& record);
  void note_state(reports::LogRecorder& recorder, const std::string& node,
                  reports::ReplicaState state);
  void note_down(const std::string& node);
  void sample_lag();

  // These members are constant after attach().
  const RunRecord& run_;
  const std::optional<TopicPartition> partition_;
  const std::string followed_;  // The name of the log that the finding is about.
  sim::World* world_ = nullptr;
  harness::BrokerOn broker_on_;
  // The last observed state.
  std::int64_t applied_ = -1;
  std::map<std::string, std::int32_t> led_terms_;       // The term that each node last led.
  std::map<std::string, reports::Leadership> decided_;  // The decided leadership of each partition.
  /// The log end offset for each (partition, node).
  std::map<std::pair<std::string, std::string>, std::int64_t> ends_;
  // The recorded data.
  TopicNames topics_;
  std::map<std::string, reports::LogRecorder> logs_;
  TransactionObserver transactions_;
  std::vector<reports::Mark> marks_;
  reports::Plot lag_{
      "Replication lag", "records behind the leader", {"in-sync replicas", "all replicas"}};
};

}  // namespace faultline::harness
