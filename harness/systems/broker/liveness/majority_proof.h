// Checks that a majority of the servers, called the core, makes progress without the others. The
// core is sampled and healed, and the other servers are frozen. The harness then waits for progress
// until a deadline. surviving_majority.h defines the core and the expected progress.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/run/run.h"
#include "harness/systems/broker/liveness/surviving_majority.h"
#include "harness/systems/broker/monitors/watched_cluster.h"
#include "harness/systems/kafka/liveness_failure.h"
#include "harness/systems/kafka/workloads/setup_load.h"

namespace faultline::harness {

class CoreProof {
 public:
  /// Adds the proof's client nodes, which are initially stopped. `number` distinguishes the records
  /// that the proof writes from all others. `cluster` must outlive this object.
  CoreProof(const WatchedCluster& cluster, std::uint32_t number);
  CoreProof(const CoreProof&) = delete;
  CoreProof& operator=(const CoreProof&) = delete;

  /// Chooses the servers of the core, based on the current state.
  void sample();
  /// Freezes the other servers and checks that the core makes the expected progress.
  /// Requires: sample() was called, and the faults of the run have been healed since.
  /// Returns: whether the core made all of that progress. If not, failure() says what is missing.
  bool run();
  /// Resumes the frozen servers.
  void thaw();

  /// Empty unless run() has failed.
  const LivenessFailure& failure() const { return failure_; }
  /// Records in `result` the number of frozen servers and of required partitions, and the
  /// exemptions.
  void add_to(RunResult& result) const;

 private:
  LivenessFailure missing_at(Time deadline);
  LivenessFailure not_settled() const;
  std::vector<RunningServer> core_servers() const;
  void freeze(BrokerHost& host);
  std::vector<sim::NodeId> all_but(sim::NodeId one) const;

  // These members never change.
  BrokerState& state_;
  const Hosts& hosts_;
  const DamageLedger& damage_;
  sim::NodeId reader_ = sim::no_node;
  sim::NodeId admin_ = sim::no_node;
  // These members change, and exist only in memory.
  Core core_;
  std::vector<sim::NetworkPartition> cuts_;
  std::vector<TopicPartition> demanded_;
  std::vector<Exemption> excused_;
  FinalReads reads_;
  bool metadata_changed_ = false;
  LivenessFailure failure_;
};

}  // namespace faultline::harness
