// Shows the inputs and the steps of one quorum node to checkers/invariants/quorum_timers.h.
#pragma once

#include "harness/run/run.h"
#include "quorum/node/node.h"

namespace faultline::harness {

/// Watches `node` for as long as it exists. `report` must not suspend.
void watch_timers(Run& run, quorum::Node& node, std::function<void(checkers::Finding)> report);

}  // namespace faultline::harness
