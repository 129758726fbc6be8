// Validates the groups and pipelines of a scenario. Reports keys that contradict each other or
// would have no effect.
#pragma once

#include "harness/systems/kafka/spec/spec.h"

namespace faultline::harness {

/// Requires: the names of all topics are known.
void check_groups(const Scenario& scenario, Problems& problems);

}  // namespace faultline::harness
