// The rules of `faultline health`: a pure function that derives a cluster's problems from what the
// cluster has reported.
#pragma once

#include <vector>

#include "broker/health/observation.h"
#include "health/problem.h"

namespace faultline::health {

/// Returns critical problems first, and causes before their effects. Each partition is listed only
/// under its worst state.
std::vector<Problem> diagnose(const Observation& seen);

}  // namespace faultline::health
