// Refuses the sizes of a Kafka scenario with which no run can work: names that are too long,
// clients that take no time, and products of sizes that would exhaust the memory.
#pragma once

#include "harness/scenario/problems.h"
#include "harness/scenario/scenario.h"

namespace faultline::harness {

/// Requires: the scenario has no other problem.
void check_sizes(const Scenario& scenario, Problems& problems);

}  // namespace faultline::harness
