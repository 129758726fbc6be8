// Hunting profiles: scenarios that say what a hunt may do. Their families of faults are a menu, from which a correct system has
// to survive any choice at any rate; their explicit faults stay within their ranges. So every failure in a profile is a finding.
#pragma once

#include <vector>

#include "harness/scenario/scenario.h"

namespace faultline::harness {

/// Those of the system's built-in scenarios. If there are none: the scenario of an empty file, with the usual faults.
std::vector<Scenario> built_in_profiles(const System& system);

/// Whether any run of it can have a fault.
bool has_faults(const Scenario& scenario);

}  // namespace faultline::harness
