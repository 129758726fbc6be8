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
  std::optional<ReplicaKey> leader;  // of this term; a message of its own has come
  Time heard{};                      // when the last one came
  Time deadline{};     // if the leader was not heard by then: a voter stands for election, an observer asks for the leader
  Index received;      // the log is the leader's up to here
  Index acknowledged;  // the durable end in the last response to the leader
  bool owes_response = false;           // an append that could not be answered, as the term is not durable yet
  std::uint64_t read_round = 0;         // of the last append
  std::optional<ReplicaKey> owed_vote;  // granted, not durable yet
};

struct Candidate {
  VoteKind kind = VoteKind::pre;
  bool asked = false;  // for real votes: only when the candidate's own is durable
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
  Index index;  // of the round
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
