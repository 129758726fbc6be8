// The role-specific state of a node. Each role has its own type, so a follower cannot access leader
// fields.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <variant>
#include <vector>

#include "quorum/raft/messages.h"
#include "quorum/raft/progress.h"
#include "quorum/raft/types.h"

namespace faultline::raft {

/// Follows a leader, or waits for one. An observer is always a follower.
struct Follower {
  /// The leader of this term, known once a message from it has arrived.
  std::optional<ReplicaKey> leader;
  Time heard{};  // The arrival time of the leader's last message.
  /// If the leader is silent until this time, a voter stands for election, and an observer asks who
  /// the leader is.
  Time deadline{};
  Index received;      // The log matches the leader's log up to this index.
  Index acknowledged;  // The durable index in the last response to the leader.
  /// True while the response to an append waits for the term to become durable.
  bool must_respond = false;
  std::uint64_t read_round = 0;            // The read round of the last append.
  std::optional<ReplicaKey> pending_vote;  // A vote that was granted but is not durable yet.
};

struct Candidate {
  VoteKind kind = VoteKind::pre;
  /// True once votes were requested. Real votes are requested only after the candidate's own vote
  /// is durable.
  bool asked = false;
  std::set<ReplicaKey> granted;
  Time deadline{};
};

struct Transfer {
  ReplicaKey target;
  bool told = false;  // True once TimeoutNow was sent.
  Time deadline{};    // After this time, the transfer has failed and the leader resumes its work.
};

/// The reads that are waiting. Only one round runs at a time, and reads that arrive meanwhile share
/// the next round (thesis 6.4).
struct PendingReads {
  std::vector<std::uint64_t> waiting;
  std::vector<std::uint64_t> in_round;
  Index index;  // The read index of the current round.
};

/// A request to add or remove a voter. It waits for responses that were sent after it arrived.
struct PendingChange {
  std::uint64_t read_round = 0;  // The round that began when the request arrived.
  Time deadline{};
};

struct Leader {
  Index first;  // The index of this term's first entry.
  std::map<ReplicaKey, Progress> peers;
  Time heartbeat_at{};
  std::optional<Transfer> transfer;
  PendingReads reads;
  std::map<ReplicaKey, PendingChange> changes;  // The key is the node that is to join or leave.
  std::uint64_t read_round = 0;
};

using Role = std::variant<Follower, Candidate, Leader>;

}  // namespace faultline::raft
