// Plans the control runs of one application (check/controls.h).
#pragma once

#include "app/plan/planned_run.h"

namespace faultline::harness {

/// Each run comes with the excuse that it can give.
std::vector<std::pair<Excuse, PlannedRun>> control_runs(const FaultSetting& setting);

/// Returns the scenario with control runs among its baselines.
Scenario with_control_runs(Scenario scenario);

}  // namespace faultline::harness
