// The promises about compacted topics that a run gives to the checker.
#pragma once

#include "checkers/log/check_log.h"
#include "harness/systems/kafka/run_state.h"

namespace faultline::harness {

/// Adds the policy of each compacted partition of the scenario.
void promise_compaction(RunState& state, checkers::LogPromises& promises);

}  // namespace faultline::harness
