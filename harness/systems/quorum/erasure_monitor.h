// ErasureMonitor checks the rule `erased-without-order` for what both servers have on their disks:
// the quorum's log, its snapshots, and files that an operator has put there.
//
// The monitor does not ask a server for its reason. It sees each request that destroys bytes, reads
// these bytes, and looks for the cause itself. A fault and the operator make no such requests, so
// what they destroy does not count.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "harness/run/run.h"
#include "quorum/raft/types.h"

namespace faultline::harness {

class ErasureMonitor {
 public:
  /// `run` outlives this object, and its world does not run after this object is destroyed.
  explicit ErasureMonitor(Run& run);
  ErasureMonitor(const ErasureMonitor&) = delete;
  ErasureMonitor& operator=(const ErasureMonitor&) = delete;

  /// Checks the disk of this server from now on.
  void watch(sim::NodeId node);
  /// Call it when the node's process has opened the quorum's log. Until the process ends, a leader
  /// may replace the end of that log.
  void note_opened(sim::NodeId node) { opened_.insert(node); }
  /// From now on no server may erase a path that contains `name`. The operator has invented the
  /// name, so it follows a file through renames, backups and restores.
  void note_foreign(std::string name) { foreign_names_.insert(std::move(name)); }

  /// Adds a check for the other files of a server.
  using Check = std::function<void(sim::NodeId node, const sim::Erasure& erasure)>;
  void set_further_check(Check check) { further_check_ = std::move(check); }
  /// Reports that `node` has erased `what`. `variant` names the kind of data.
  void report(sim::NodeId node, std::string variant, const std::string& what);

 private:
  void check(sim::NodeId node, const sim::Erasure& erasure);
  void check_quorum(sim::NodeId node, const sim::Erasure& erasure);
  raft::Position newest_snapshot(sim::NodeId node, std::string_view except) const;

  Run& run_;
  std::set<sim::NodeId> opened_;
  std::set<std::string> foreign_names_;
  std::set<std::pair<sim::NodeId, std::string>> reported_;
  Check further_check_;
};

/// Returns the path whose bytes the request destroys. For a rename, no such file may exist.
inline std::string_view erased_path(const sim::Erasure& erasure) {
  return erasure.kind == sim::Erasure::Kind::rename ? erasure.target : erasure.path;
}

}  // namespace faultline::harness
