// Membership: what the two fibers of a group consumer share.
//
// One fiber speaks the group's protocol in the background, so that heartbeats go on while the user works. It says which
// partitions the member may own. The user's fiber follows inside GroupConsumer::poll(): only there can it stop reading a
// partition and commit its position. The coordinator hears that a partition is free only after that.
#pragma once

#include <functional>
#include <optional>
#include <utility>

#include "broker/client/consumer/group_config.h"
#include "broker/client/coordinator.h"
#include "runtime/sync.h"

namespace faultline::client {

struct Membership {
  /// The member may own exactly these from now on.
  void assign(PartitionSet partitions) {
    assigned = std::move(partitions);
    settled = false;
    wake_user();
  }
  /// The group has moved on without this member. Suspends until the user has let go of everything, so that no old position can be
  /// committed under the member's next identity. Errors: cancelled.
  Result<> lose_everything() {
    is_joined = false;
    lost = true;
    assign({});
    return followed.wait_until([this] { return settled; });
  }
  /// Suspends until `time`, or until the user has followed an assignment. Errors: cancelled.
  Result<> rest_until(Time time) {
    const Result<> woken = followed.wait(time);
    return woken || woken.error() == Errc::timed_out ? Result<>() : woken;
  }

  std::function<void()> wake_user;
  // Written by the protocol's fiber.
  MemberIdentity identity;
  bool is_joined = false;  // `assigned` is what the group gave, and not the empty set between two generations
  PartitionSet assigned;
  std::optional<ClientError> retrying;  // for people
  // Written by the user's fiber.
  PartitionSet owned;
  Condition followed;
  // Changed by the protocol's fiber, and changed back when the user has followed.
  bool settled = true;
  bool lost = false;  // others may own `owned` already
};

/// What a protocol's fiber works with.
struct MemberParts {
  const GroupConfig& config;
  const ClusterConfig& cluster_config;
  Cluster& cluster;
  Coordinator& coordinator;
  Membership& membership;

  Time within(Duration time) const { return after(cluster.clock().now(), time); }
  Time request_deadline() const { return within(cluster_config.connection.request_timeout); }

  /// Calls `step()` again and again, with a pause after each error that passes. Returns: the first error that does not.
  template <class Step>
  ClientError repeat(Step step) const {
    for (std::uint32_t failures = 0;;) {
      const ClientResult<> done = step();
      failures = done ? 0 : failures + 1;
      if (done) continue;
      if (!done.error().retriable()) return done.error();
      membership.retrying = done.error();
      if (const Result<> slept = sleep_until(within(cluster.retry_delay(failures))); !slept) return slept.error();
    }
  }
};

/// Each keeps the member in its group (membership_classic.cc, membership_consumer.cc). Returns: the error that ended that.
ClientError keep_classic_membership(const MemberParts& parts);
ClientError keep_consumer_membership(const MemberParts& parts, RandomStream ids);

/// Each tells the coordinator that the member has stopped. A static member's partitions wait for it until its session ends.
ClientResult<> end_classic_membership(const MemberParts& parts, Time deadline);
ClientResult<> end_consumer_membership(const MemberParts& parts, Time deadline);

}  // namespace faultline::client
