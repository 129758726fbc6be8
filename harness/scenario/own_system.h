// Scenarios for a system that is not the broker: `[system]` names its nodes, and of the rest only what the simulator can do to
// any program applies. harness/property/faults.h runs them.
#pragma once

#include <vector>

#include "harness/scenario/document.h"
#include "harness/scenario/scenario.h"

namespace faultline::harness {

inline bool is_own_system(const Scenario& scenario) { return !scenario.system.servers.empty(); }

/// What such a scenario says that only a cluster of brokers could do.
std::vector<Problem> own_system_problems(const Scenario& scenario);

}  // namespace faultline::harness
