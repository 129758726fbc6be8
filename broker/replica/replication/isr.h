// `Isr` tracks a leader's committed in-sync replica set and its proposed change (KIP-497).
//
// The leader proposes one change at a time to the controller, as a compare-and-set on the partition
// epoch. Until the outcome is known, two sets matter. The controller would elect from the
// *committed* ISR. The watermark waits for every member of the *maximal* ISR, which is the union of
// the committed and the proposed sets. A proposed addition counts at once, since the controller may
// already have accepted it. A member proposed for removal counts until the removal is committed,
// since it may still be elected.
//
// The controller's response has one of four outcomes:
// - Accepted: the ISR in the response is committed.
// - INELIGIBLE_REPLICA: the partition epoch was right and nothing changed, so the leader reverts to
//   the committed set. But if the proposal was sent more than once, a delayed copy may be accepted
//   once the replica is eligible again. The proposed members therefore stay in the maximal ISR
//   until a later change invalidates all copies. If necessary, the leader proposes a change that
//   only raises the partition epoch.
// - Retriable (lost, timed out, not the controller): the outcome is unknown, and the leader resends
//   the proposal.
// - Refused (any other error): the outcome is also unknown, and the maximal ISR stays unchanged
//   until newer metadata arrives.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "broker/replica/replication/partition_state.h"

namespace faultline::replication {

/// An ISR member and the broker epoch of its fetch. The epoch lets the controller reject an earlier
/// incarnation of the broker (KIP-903).
struct IsrMember {
  BrokerId broker = no_broker;
  std::int64_t broker_epoch = unknown_broker_epoch;

  bool operator==(const IsrMember&) const = default;
};

/// An AlterPartition request. `number` distinguishes the requests of one leader.
struct IsrProposal {
  std::uint64_t number = 0;
  std::int32_t leader_epoch = 0;
  std::int32_t partition_epoch = 0;
  std::vector<IsrMember> isr;

  bool operator==(const IsrProposal&) const = default;
};

struct IsrResponse {
  enum class Kind : std::uint8_t { accepted, ineligible_replica, retriable, refused };

  std::uint64_t number = 0;
  Kind kind = Kind::retriable;
  // These are set only if the proposal was accepted.
  std::int32_t leader_epoch = 0;
  std::int32_t partition_epoch = 0;
  BrokerIds isr;
  /// The min.insync.replicas value that the controller used, or 0 if it is unknown.
  std::int32_t min_insync_replicas = 0;
  /// Whether another copy of the request may still arrive. This field applies to every kind of
  /// response.
  bool repeated = false;
};

class Isr {
 public:
  explicit Isr(PartitionState committed) : committed_(std::move(committed)) {}

  const PartitionState& committed() const { return committed_; }
  bool in_maximal(BrokerId id) const;
  BrokerIds maximal() const;
  /// Returns whether a new proposal may be made. This requires that no request is in flight and
  /// that the outcome of the last proposal is known.
  bool may_propose() const { return !in_flight_.has_value() && !pending_.has_value(); }
  /// Returns whether the leader must make a proposal, even if the proposal only repeats the
  /// committed ISR.
  bool must_propose() const {
    return may_propose() && (!doubtful_.empty() || committed_.recovering);
  }
  /// Returns the number of the request that has no response yet.
  std::optional<std::uint64_t> in_flight() const { return in_flight_; }

  /// Returns the request to send. Requires: may_propose().
  IsrProposal propose(std::vector<IsrMember> isr);
  /// Returns the request to resend, if any.
  std::optional<IsrProposal> on_response(const IsrResponse& response);
  /// Applies metadata of the same leader epoch. Returns: whether they were newer.
  bool learned(const PartitionState& state);

 private:
  void commit(const IsrResponse& response);
  void settle();

  PartitionState committed_;
  /// The members of this proposal count towards the maximal ISR.
  std::optional<IsrProposal> pending_;
  std::optional<std::uint64_t> in_flight_;  // The number of the request that has no response yet.
  bool sent_again_ = false;                 // Whether pending_ was sent more than once.
  /// The members of earlier proposals whose duplicates the controller may still accept.
  BrokerIds doubtful_;
  std::uint64_t last_number_ = 0;
};

}  // namespace faultline::replication
