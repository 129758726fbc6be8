// The administrative commands that change a cluster of brokers, as the simulated operator runs
// them.
#pragma once

#include "broker/admin/administration.h"
#include "harness/systems/operations/site.h"
#include "harness/systems/operations/spec.h"

namespace faultline::harness::operations {

inline constexpr const char* topic = "orders";  // The clients write to this topic.

/// Runs the command once. Commands about a node take `subject`, and those that destroy records take
/// a spare topic. Suspends. Errors: as client::Admin.
client::ClientResult<> run_broker_command(const admin::Administration& cluster, Command command,
                                          const Member& subject);

/// Makes the node a voter, unless it is one. Suspends. Errors: as admin::add_voter().
client::ClientResult<> ensure_voter(const admin::Administration& cluster, std::int32_t id,
                                    const Endpoint& address);

/// Starts to move the broker's replicas. Suspends. Errors: closed, until they have moved.
client::ClientResult<> drain_broker(const admin::Administration& cluster, std::int32_t id);

}  // namespace faultline::harness::operations
