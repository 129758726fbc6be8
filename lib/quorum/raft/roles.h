// The state that a node has only in one role: a follower has no fields of a leader.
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
  std::optional<ReplicaKey> leader;  // this term's leader, once a message from it has arrived
  Time heard{};                      // when the leader's last message arrived
  Time deadline{};     // if the leader was not heard by then: a voter stands for election, an observer asks for the leader
  Index received;      // the log matches the leader's log up to here
  Index acknowledged;  // the durable end in the last response to the leader
  bool owes_response = false;           // the response to an append waits until the term is durable
  std::uint64_t read_round = 0;         // copied from the last append
  std::optional<ReplicaKey> owed_vote;  // granted, not durable yet
};

struct Candidate {
  VoteKind kind = VoteKind::pre;
  bool asked = false;  // real votes are requested only once the candidate's own vote is durable
  std::set<ReplicaKey> granted;
  Time deadline{};
};

struct Transfer {
  ReplicaKey target;
  bool told = false;  // TimeoutNow was sent
  Time deadline{};    // after it the transfer has failed, and the leader goes on
};

/// Waiting reads. One round is under way at a time, and reads that come meanwhile share the next one (thesis 6.4).
struct PendingReads {
  std::vector<std::uint64_t> waiting;
  std::vector<std::uint64_t> in_round;
  Index index;  // the read index of the current round
};

struct Leader {
  Index first;  // this term's first entry
  std::map<ReplicaKey, Progress> peers;
  Time heartbeat_at{};
  std::optional<Transfer> transfer;
  PendingReads reads;
  std::uint64_t read_round = 0;
};

using Role = std::variant<Follower, Candidate, Leader>;

}  // namespace faultline::raft
