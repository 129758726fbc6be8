// The proof of liveness without the rest: the core is drawn and healed, the others are frozen where they stand, and what the
// promise grants to the core is asked for until it is there or time is up. Which servers are in the core and what it is owed:
// core.h.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/run/run.h"
#include "harness/systems/kafka/broker_host.h"
#include "harness/systems/kafka/monitors/cluster_monitor.h"
#include "harness/systems/kafka/shortfall.h"
#include "harness/systems/kafka/surviving_majority.h"
#include "harness/systems/kafka/workloads/setup_load.h"

namespace faultline::harness {

using Hosts = std::vector<std::unique_ptr<BrokerHost>>;

/// Those servers whose processes run.
std::vector<RunningServer> running_servers(const Hosts& hosts);

class CoreProof {
 public:
  /// Adds the nodes of its clients, which begin stopped. `number` tells the records that it writes from all others'. Both
  /// arguments outlive it.
  CoreProof(RunState& state, const Hosts& hosts, std::uint32_t number);
  CoreProof(const CoreProof&) = delete;
  CoreProof& operator=(const CoreProof&) = delete;

  /// Says who is in the core, as things are now.
  void draw();
  /// Freezes the rest and asks for what the core owes.
  /// Requires: draw() was called, and the faults of the run have been healed since.
  /// Returns: whether all of it came; else failure() says what did not.
  bool run();
  /// Lets the frozen servers go on.
  void thaw();

  /// Empty unless run() has failed.
  const Shortfall& failure() const { return failure_; }
  /// Says how much the majority had to prove.
  void add_to(RunResult& result) const;

 private:
  Shortfall missing_at(Time deadline);
  Shortfall not_settled() const;
  std::vector<RunningServer> core_servers() const;
  void freeze(BrokerHost& host);
  std::vector<sim::NodeId> all_but(sim::NodeId one) const;

  // Constant after construction.
  RunState& state_;
  const Hosts& hosts_;
  sim::NodeId reader_ = sim::no_node;
  sim::NodeId admin_ = sim::no_node;
  // Volatile.
  Core core_;
  std::vector<sim::NetworkPartition> cuts_;
  std::vector<TopicPartition> demanded_;
  std::vector<Exemption> excused_;
  FinalReads reads_;
  bool metadata_changed_ = false;
  Shortfall failure_;
};

}  // namespace faultline::harness
