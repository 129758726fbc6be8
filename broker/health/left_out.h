// Finds nodes that cannot work because of a conflicting history. They serve only ApiVersions, and
// explain what has happened in that response.
#pragma once

#include <functional>
#include <vector>

#include "broker/client/config.h"
#include "broker/health/diagnosis.h"
#include "runtime/env.h"

namespace faultline::health {

/// Asks each bootstrap server. The result leaves out the servers that do not respond. Suspends.
std::vector<Problem> find_left_out(Env& env, const client::ClusterConfig& cluster, Time deadline);

}  // namespace faultline::health
