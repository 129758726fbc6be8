// FoundingMonitor checks that the voters' disks never hold two foundings at once. A founding is the
// first entry of the quorum's log, which names random directories.
#pragma once

#include <map>

#include "harness/run/run.h"
#include "quorum/node/node.h"

namespace faultline::harness::operations {

inline constexpr std::string_view second_founding = "second-founding";

class FoundingMonitor {
 public:
  explicit FoundingMonitor(Run& run) : run_(run) {}

  /// Watches a voter that was just opened. Requires: the monitor outlives the node.
  void watch(sim::NodeId machine, quorum::Node& node);
  /// Call it when the machine has got an empty disk.
  void forget(sim::NodeId machine) { founders_.erase(machine); }

 private:
  void compare(sim::NodeId machine, const raft::Core& core);

  Run& run_;
  std::map<sim::NodeId, raft::VoterSet> founders_;
  bool has_reported_ = false;
};

}  // namespace faultline::harness::operations
