// The changes that Kafka's documentation recommends against each kind of impact. fixes.h tries
// them.
#pragma once

#include <vector>

#include "harness/systems/broker/assess/runs.h"

namespace faultline::harness::assess {

/// Returns the changes that `setup` does not have yet, the cheapest first. Requires:
/// model_of(setup) succeeds.
std::vector<Change> candidates_against(const Setup& setup, const StandardFault& fault,
                                       Column column);

}  // namespace faultline::harness::assess
