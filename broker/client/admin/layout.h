// Asks a cluster for what a plan of reassignments needs (move_plan.h).
#pragma once

#include "broker/client/admin/admin.h"
#include "broker/client/admin/move_plan.h"

namespace faultline::client {

/// Returns the cluster's current brokers, racks and replicas. Suspends. Errors: those of Admin, and
/// of list_all_topics() unless the user sees every topic.
ClientResult<ClusterLayout> describe_layout(Admin& admin, Time deadline);

}  // namespace faultline::client
