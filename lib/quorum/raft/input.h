// An Input is any event that can happen to a core. Each input is handled in one step.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <variant>
#include <vector>

#include "quorum/raft/messages.h"
#include "quorum/raft/types.h"

namespace faultline::raft {

/// Reports that time has passed. The driver sends a tick when next_deadline() is reached.
struct Tick {};

/// A message has arrived.
struct Received {
  Message message;
};

/// All writes up to and including `sequence` (Writes::sequence) are durable: a sync succeeded that
/// was issued after they had completed.
struct Persisted {
  std::uint64_t sequence = 0;
};

/// Commands to append, in this order. Outcome: Effects::proposal. Batching is up to the caller: the
/// commands of one `Propose` share messages and syncs.
struct Propose {
  std::vector<Slice> commands;
};

/// The driver has written a snapshot, and it is durable. Requires: snapshot ==
/// describe_snapshot(index, size) at an index that the driver applied and that is durable here.
/// Entries up to `discard_to` (<= snapshot.last.index) are removed from memory and log. Later ones
/// stay, for slower followers.
struct SnapshotTaken {
  SnapshotMeta snapshot;
  Index discard_to;
};

/// Promotes a caught-up observer to a voter. Outcome: Effects::proposal. The caller repeats this
/// input, or RemoveVoter, while the outcome is Rejection::awaiting_responses.
struct AddVoter {
  Voter voter;
};

/// The outcome is in Effects::proposal. A leader that removes itself leads until the change is
/// committed.
struct RemoveVoter {
  ReplicaKey voter;
};

/// Gives the voters other addresses. Requires: `voters` has the keys of the present voters.
/// Outcome: Effects::proposal.
struct ChangeAddresses {
  VoterSet voters;
};

/// Hands leadership to `target`, or by default to the most up-to-date voter that is not in
/// `leaving`. Effects::proposal reports only whether the transfer has started.
struct TransferLeadership {
  std::optional<ReplicaKey> target;
  std::set<NodeId> leaving{};
};

/// Asks how far the log must be applied before a read sees everything committed so far. The outcome
/// arrives in Effects::reads, some steps later.
struct ReadIndex {
  std::uint64_t id = 0;  // The caller chooses this id.
};

/// The connection to the leader has ended. Messages may have been lost.
struct LeaderLinkLost {};

/// The leader's process has ended, as far as the driver can tell. Safety does not depend on it.
struct LeaderDeparted {};

/// The node leaves the quorum for as long as its process runs. Requires: it gets no more messages.
struct Withdraw {};

using Input = std::variant<Tick, Received, Persisted, Propose, SnapshotTaken, AddVoter, RemoveVoter,
                           ChangeAddresses, TransferLeadership, ReadIndex, LeaderLinkLost,
                           LeaderDeparted, Withdraw>;

}  // namespace faultline::raft
