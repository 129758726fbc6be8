// Reporter: tells an operator what this node sees of its quorum, for a broker and for a ZooKeeper
// server alike.
//
//   quorum.leader_elected, quorum.leader_lost        this node has a new leader, or has none any
//                                                    more
//   quorum.lost, quorum.regained                     no leader for four election timeouts: a
//                                                    majority is out of reach
//   quorum.node_unreachable, quorum.node_returned    only in the log of the leader, which alone
//                                                    talks to all nodes
//
// The reporter also measures commit latency. It only reads the node's state, and a node works
// without a reporter.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "quorum/node/node.h"
#include "runtime/env.h"

namespace faultline::quorum {

/// The number of timed entries, and their total time from append to commit on this leader. Only one
/// entry is timed at once.
struct CommitTimes {
  std::int64_t count = 0;
  Duration total{};
};

/// Returns the leader, if `core` is the leader or has heard from it within two election timeouts.
/// Core::leader() is not enough: an observer never starts an election, so it keeps returning a dead
/// leader.
std::optional<raft::NodeId> live_leader(const raft::Core& core, Time now);

class Reporter {
 public:
  explicit Reporter(Env& env) : env_(env) {}

  /// Watches `node` until cancelled. Call it once. Requires: this outlives `node`. Errors:
  /// cancelled.
  Result<> run(Node& node);

  const CommitTimes& commit_times() const { return commit_times_; }

 private:
  struct TimedEntry {
    raft::Index index;
    Time appended;
  };

  void follow_leader(const raft::Core& core, Time now);
  void check_majority(const raft::Core& core, Time now);
  void check_peers(const raft::Core& core, Time now);
  void time_commits(const raft::Core& core, Time now);

  Env& env_;
  std::optional<raft::NodeId> leader_;  // The leader that was last reported.
  raft::Term term_;                     // The term of `leader_`.
  Time since_{};                        // The time when `leader_` last changed.
  bool is_lost_ = false;
  /// The time of the last message from each unreachable node.
  std::map<raft::NodeId, Time> unreachable_;
  raft::Index last_seen_;  // The end of the log after this node's last step as a leader.
  std::optional<TimedEntry> timed_;
  CommitTimes commit_times_;
};

}  // namespace faultline::quorum
