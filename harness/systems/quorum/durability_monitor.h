// DurabilityMonitor shows the simulated disk of one server to the rules of
// checkers/invariants/durability.h. It checks the order of all writes, and what the server's quorum
// node counts as durable: its vote, its log and its snapshot.
//
// A file that a fault has damaged without an error is not the server's responsibility, and is left
// out. A failed sync is no such fault, because the server learns of it.
#pragma once

#include "checkers/invariants/durability.h"
#include "harness/run/run.h"
#include "quorum/node/node.h"

namespace faultline::harness {

class DurabilityMonitor {
 public:
  /// `run` outlives this object, and its world does not run after this object is destroyed.
  DurabilityMonitor(Run& run, sim::NodeId node, std::function<void(checkers::Finding)> report);
  DurabilityMonitor(const DurabilityMonitor&) = delete;
  DurabilityMonitor& operator=(const DurabilityMonitor&) = delete;

  /// Call it when a process starts on the node.
  void started();
  /// Call it when that process has opened its quorum node.
  void watch(quorum::Node& node);
  /// Checks that the whole file is durable, if it exists.
  void check_file(std::string_view claim, std::string_view path);
  void check(std::string_view claim, const checkers::FileAtRisk& file);
  /// Returns whether the file is left out, and counts that.
  bool skips_damaged(const sim::FileState& file);

  /// Whether requests for this path fail before they reach the disk, so that it cannot see them.
  std::function<bool(std::string_view path)> is_unplugged = [](std::string_view) { return false; };

 private:
  struct Claims {
    bool has_vote = false;
    raft::Position log_end{};
    raft::Position snapshot{};
    std::uint64_t persisted = 0;       // The last write that the store has called durable.
    std::uint64_t snapshot_write = 0;  // The write that saves a snapshot over a kept log.
  };

  void take(const sim::DiskStep& step);
  void stepped(const raft::Core& core, const raft::Writes& writes);
  void check_promises(std::string_view claim, raft::Term term, const raft::Position& log_end);
  void check_snapshot(const raft::Position& last);

  Run& run_;
  const sim::NodeId node_;
  const std::function<void(checkers::Finding)> report_;
  checkers::WriteOrderWatch order_;
  std::optional<Claims> claims_;  // As of the last step of this process.
};

}  // namespace faultline::harness
