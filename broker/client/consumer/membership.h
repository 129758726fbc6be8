// Membership is the state that the two fibers of a group consumer share.
//
// One fiber runs the group's protocol in the background, so that heartbeats continue while the user
// works. It says which partitions the member may own. The user's fiber applies that assignment
// inside GroupConsumer::poll(), because only there can it stop reading a partition and commit its
// position. Only after that is the coordinator told that a partition is free.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "broker/client/consumer/group_config.h"
#include "broker/client/coordinator.h"
#include "runtime/sync.h"

namespace faultline::client {

/// What a member asks its group for. The fields are those of GroupConfig, except that a classic
/// member may also name an assignor, which it then prefers.
struct Subscription {
  std::vector<std::string> topics;
  std::optional<std::string> pattern{};
  std::optional<std::string> assignor{};

  /// Returns the assignors that a member of `protocol` names, the preferred one first.
  std::vector<std::string> assignors(GroupProtocol protocol) const;
  bool operator==(const Subscription&) const = default;
};

struct Membership {
  /// Sets the exact partitions that the member may own from now on.
  void assign(PartitionSet partitions) {
    assigned = std::move(partitions);
    settled = false;
    wake_user();
  }
  /// Call when the group has moved on without this member. Suspends until the user has released all
  /// partitions, so that no old position can be committed under the member's next identity. Errors:
  /// cancelled.
  Result<> lose_everything() {
    is_joined = false;
    lost = true;
    assign({});
    return followed.wait_until([this] { return settled; });
  }
  /// Suspends until `time`, or until the user has applied an assignment or subscribed anew.
  /// Errors: cancelled.
  Result<> rest_until(Time time) {
    const Result<> woken = followed.wait(time);
    return woken || woken.error() == Errc::timed_out ? Result<>() : woken;
  }

  std::function<void()> wake_user;
  // The protocol's fiber writes these fields.
  MemberIdentity identity;
  /// Whether `assigned` is the group's assignment, rather than the empty set between two
  /// generations.
  bool is_joined = false;
  PartitionSet assigned;
  std::optional<ClientError> retrying;  // The error that is being retried, kept for diagnostics.
  // The user's fiber writes these fields.
  Subscription subscription;
  PartitionSet owned;
  Condition followed;
  // Changed by the protocol's fiber, and reset when the user has applied the assignment.
  bool settled = true;
  bool lost = false;  // Whether other members may already own the partitions in `owned`.
};

/// The objects that a protocol's fiber uses.
struct MemberParts {
  const GroupConfig& config;
  const ClusterConfig& cluster_config;
  Cluster& cluster;
  Coordinator& coordinator;
  Membership& membership;

  Time within(Duration time) const { return after(cluster.clock().now(), time); }
  Time request_deadline() const { return within(cluster_config.connection.request_timeout); }

  /// Calls `step()` repeatedly, with a pause after each transient error. Returns: the first
  /// permanent error.
  template <class Step>
  ClientError repeat(Step step) const {
    for (std::uint32_t failures = 0;;) {
      const ClientResult<> done = step();
      failures = done ? 0 : failures + 1;
      if (done) continue;
      if (!done.error().retriable()) return done.error();
      membership.retrying = done.error();
      if (const Result<> slept = sleep_until(within(cluster.retry_delay(failures))); !slept)
        return slept.error();
    }
  }
};

/// These functions keep the member in its group (membership_classic.cc, membership_consumer.cc).
/// Returns: the error that ended the membership.
ClientError keep_classic_membership(const MemberParts& parts);
ClientError keep_consumer_membership(const MemberParts& parts, RandomStream ids);

/// These functions tell the coordinator that the member has stopped. A static member's partitions
/// stay reserved until its session ends.
ClientResult<> end_classic_membership(const MemberParts& parts, Time deadline);
ClientResult<> end_consumer_membership(const MemberParts& parts, Time deadline);

}  // namespace faultline::client
