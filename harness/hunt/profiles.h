// Hunting profiles are scenarios that say what a hunt may do. A correct system must survive any
// combination of a profile's fault families at any rate. Explicit faults stay within their ranges.
// So every failure in a profile is a finding.
#pragma once

#include <vector>

#include "harness/scenario/scenario.h"

namespace faultline::harness {

/// Returns the system's built-in hunting profiles. If it has none, returns a default scenario with
/// the system's usual faults.
std::vector<Scenario> built_in_profiles(const System& system);
/// Returns the built-in profiles in which a client library is the suspect. A hunt takes them only
/// if it is asked to, because their findings are not the system's.
std::vector<Scenario> library_profiles(const System& system);

/// Returns whether a client library is the scenario's suspect.
bool has_suspect_library(const Scenario& scenario);

/// Returns whether any run of the scenario can have a fault.
bool has_faults(const Scenario& scenario);

}  // namespace faultline::harness
