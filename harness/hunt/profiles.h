// Hunting profiles: scenarios that say what a hunt may do. Their families of faults are a menu, from which a correct cluster has to
// survive any choice at any rate; their explicit faults stay within their ranges. So every failure in a profile is a finding.
#pragma once

#include <vector>

#include "harness/scenario/scenario.h"

namespace faultline::harness {

/// Those of scenarios/hunt and scenarios/random.toml, as they were when the program was built.
std::vector<harness::Scenario> built_in_profiles();

/// Whether it bounds a time or a rate during its faults. That holds for the stated faults only, so a hunt adds none.
bool promises_timing(const harness::Scenario& profile);

/// Whether any run of it can have a fault.
bool has_faults(const harness::Scenario& scenario);

/// A profile made of a scenario without faults. It gets the families of scenarios/random.toml that suit any cluster, aimed at its
/// own first topic, group and pipeline. It loses its bounds on times and rates, which were stated for a calm run.
harness::Scenario with_usual_faults(harness::Scenario scenario);

}  // namespace faultline::harness
