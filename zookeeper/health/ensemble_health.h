// Checks the health of a ZooKeeper ensemble with the four-letter word `srvr`, which every server
// allows.
#pragma once

#include <cstddef>
#include <vector>

#include "health/problem.h"
#include "runtime/env.h"

namespace faultline::health {

struct EnsembleHealth {
  std::size_t reached = 0;  // The number of servers that have responded.
  std::size_t serving = 0;
  std::vector<Problem> problems;  // Critical problems come first.
  std::vector<Advice> advice;     // These differences do not stop a rolling change.
};

/// Asks all servers at once. Suspends.
EnsembleHealth check_ensemble(Env& env, const std::vector<Endpoint>& servers, Time deadline);

}  // namespace faultline::health
