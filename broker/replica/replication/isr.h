// Isr: a leader's in-sync set: the committed one, and the one that it has proposed (KIP-497).
//
// The leader proposes one change at a time to the controller, as a compare-and-set on the partition
// epoch. Until the outcome is known, two sets matter. The controller would elect from the
// *committed* ISR. The watermark waits for every member of the *maximal* ISR, which is the union of
// the committed and the proposed sets. A proposed addition counts at once, since the controller may
// already have accepted it. A member proposed for removal counts until the removal is committed,
// since it may still be elected.
//
//   accepted            the response's ISR is committed
//   INELIGIBLE_REPLICA  the controller says that the partition epoch was right and nothing was
//                       done: back to the committed set. But if the proposal was sent more than
//                       once, another copy may still arrive, and be accepted when the member is
//                       eligible again. So its members count until another change has made every
//                       copy void. If need be, that change only raises the partition epoch
//   may be retried      lost, timed out, not the controller: the outcome is unknown, and the same
//                       proposal is sent again
//   refused             anything else: the outcome is unknown, too; the maximal set stays until
//                       newer metadata come
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "broker/replica/replication/partition_state.h"

namespace faultline::replication {

/// A member with the broker epoch under which it fetched: an incarnation that is gone cannot be
/// admitted (KIP-903).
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
  /// The minimum that the controller used for its decision, or 0 if it is unknown.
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
  /// Whether a new proposal may be made: none is under way, and none is left whose outcome is
  /// unknown.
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
