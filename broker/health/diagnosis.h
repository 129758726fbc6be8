// The rules of `faultline health`: a pure function that derives a cluster's problems from what the
// cluster has reported.
#pragma once

#include <vector>

#include "broker/health/observation.h"
#include "health/problem.h"

namespace faultline::health {

/// The id of the one problem that is about the past, and so does not forbid stopping a node.
inline constexpr Id recent_unclean_election = "recent_unclean_election";

/// Returns critical problems first, and causes before their effects. Each partition is listed only
/// under its worst state.
std::vector<Problem> diagnose(const Observation& seen);

}  // namespace faultline::health
