// HistoryMonitor checks the rules that must hold whatever an operator has done. No server mixes two
// histories, abandons its own history, or hides that it has seen a different history.
//
// The monitor does not rely on the servers' own checks. It identifies each entry by the hash of the
// whole log up to that entry. The logs of all leaders then form a tree, and different histories are
// different branches.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/run/run.h"
#include "quorum/node/node.h"

namespace faultline::harness {

class HistoryMonitor {
 public:
  /// A server whose process runs.
  struct Server {
    std::string name;
    const quorum::Node* node;
    bool serves = false;  // Whether the server has clients, or would accept clients.
  };
  using Servers = std::function<std::vector<Server>()>;

  HistoryMonitor(Run& run, Servers running);

  /// Watches the steps of a node that was just opened. Requires: the monitor outlives the node.
  void watch(const std::string& server, quorum::Node& node);
  /// Call this when the server gets a different disk, and so cannot be expected to keep its data.
  void forget(const std::string& server) { kept_.erase(server); }
  /// Whether the present processes of the two servers have committed different entries.
  bool diverge(const std::string& one, const std::string& other) const;
  /// Call this function at each tick of the run.
  void tick();
  /// Ends a run that is beyond the fault model. Runs the healed world until servers with different
  /// histories have met and reported it.
  void settle();
  void report(std::string_view anomaly, const std::string& server, const std::string& what);

 private:
  /// The hash of a log up to an entry.
  using Hash = std::uint64_t;
  struct Link {
    Hash previous = 0;
    raft::Index index;
  };
  /// The log of a server's present process.
  struct Log {
    raft::Index base;
    std::vector<Hash> hashes;  // The hash of the log at each index, starting at `base`.
    raft::Index commit;
    /// The index of a pending append, and the hash of the log that was committed at that time. The
    /// commit becomes durable when the append does.
    std::optional<std::pair<raft::Index, Hash>> commit_before_append = {};

    Hash at(raft::Index index) const { return hashes.at(static_cast<std::size_t>(index - base)); }
  };

  Log log_after_snapshot(const raft::Core& core) const;
  void add_authentic(const raft::Core& core, const raft::Position& at, Hash previous, Hash hash);
  bool contains(Hash log, Hash prefix) const;
  Hash committed_by(const std::string& server) const;
  void stepped(const std::string& server, const raft::Core& core, const raft::Effects& effects);
  void follow_writes(const std::string& server, const raft::Core& core, const raft::Writes& writes);
  void check_acknowledgements(const std::string& server, const raft::Effects& effects);
  std::optional<std::pair<std::string, std::string>> find_hidden();

  // These members never change.
  Run& run_;
  const Servers running_;

  // These members change, and exist only in memory.
  std::map<Hash, Link> authentic_;  // The logs that leaders have written.
  /// An index of authentic_, which is used to find the log that a snapshot has replaced.
  std::map<std::pair<raft::Incarnation, raft::Index>, Hash> authored_;
  /// The last log of each leader.
  std::map<std::pair<raft::NodeId, raft::Term>, std::map<raft::Incarnation, Hash>> led_;
  std::map<std::string, Log> logs_;
  std::map<std::string, Hash> kept_;  // The committed log that each server has on its disk.
  bool has_reported_ = false;
};

}  // namespace faultline::harness
