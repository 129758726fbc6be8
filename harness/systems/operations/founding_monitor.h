// FoundingMonitor checks that the voters' disks never hold two foundings at once. A founding is the
// first entry of the quorum's log, which names random directories.
#pragma once

#include <map>
#include <string>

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
  /// Call it when a disk has gone to another machine.
  void move(sim::NodeId from, sim::NodeId to);
  /// From now on only voters with the same cluster id are compared. An empty broker cannot tell an
  /// emptied ZooKeeper from a new one, and begins a cluster with another id there.
  void allow_other_clusters() { allows_other_clusters_ = true; }

 private:
  struct Founding {
    std::string cluster_id;
    raft::VoterSet voters;
  };

  void compare(sim::NodeId machine, const quorum::Node& node);

  Run& run_;
  std::map<sim::NodeId, Founding> founders_;
  bool allows_other_clusters_ = false;
  bool has_reported_ = false;
};

}  // namespace faultline::harness::operations
