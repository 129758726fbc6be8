// The input of a task queue has a format that only its framework writes. So the user's `enqueue`
// command runs once for the whole test, against servers that are then thrown away. The harness
// records what it sends, and each run repeats those requests on the usual schedule.
#pragma once

#include "app/dependencies/dependencies.h"
#include "app/records/input.h"

namespace faultline::harness {

/// Fills in InputRecord::recorded for each application with an `enqueue` command.
/// Errors: invalid_argument, if the command fails or leaves out a record; those of the set-up.
Result<> record_enqueued(const Scenario& scenario, const ServerData& servers, ScenarioInput& input);

}  // namespace faultline::harness
