// Decides what of a scenario can happen to real servers. No fault is accepted and then ignored:
// whatever needs the simulator is taken out of the scenario, and named.
#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "harness/scenario/scenario.h"

namespace faultline::harness {

/// Returns the scenario for real servers at `site`. Its RealSite::left_out has what was removed.
/// Errors: unsupported, with a message for the user, if it cannot run even without those parts.
Result<Scenario> fit_to_real_servers(Scenario scenario, const RealSite& site);

}  // namespace faultline::harness
