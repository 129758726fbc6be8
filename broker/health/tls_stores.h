// The part of `faultline health` that concerns TLS: whether the nodes would still accept each other
// after an election or a restart. The nodes find that out themselves (broker/node/tls_check.h),
// because only they have their keys and can reach the listeners between nodes.
#pragma once

#include <functional>
#include <vector>

#include "broker/health/advice.h"
#include "broker/health/diagnosis.h"
#include "broker/health/observation.h"

namespace faultline::health {

/// Has each broker that has responded check itself, and one of them the dedicated controllers. Sets
/// `tls_findings`, and adds to `not_checked`. Requires: `seen` has its directories and its quorum.
/// Suspends.
void ask_for_tls(client::Cluster& cluster, const std::function<Time()>& deadline,
                 Observation& seen);

/// Adds one problem for each node, kind of finding and set of files.
void check_tls(const Observation& seen, std::vector<Problem>& problems);
/// Adds advice for the stores that differ from those in use, but would work after a restart.
void add_different_stores(const Observation& seen, std::vector<Advice>& advice);

}  // namespace faultline::health
