// The variables that the programs of a scenario take from the shell (`inherit_environment`). A
// scenario has only their names, and the output has `***` in place of their values.
#pragma once

#include <set>
#include <string>

#include "harness/scenario/scenario.h"

namespace faultline::harness {

std::set<std::string> inherited_variables_of(const Scenario& scenario);

/// Masks their values in the output of this process (masked_output.h), unless the scenario or the
/// name of its `file` also has them in the open.
void mask_inherited_values(const Scenario& scenario, const std::string& file);

}  // namespace faultline::harness
