// What is wrong with the groups and pipelines of a scenario: keys that contradict each other, or that would have no effect.
#pragma once

#include <functional>
#include <string>

#include "harness/scenario/scenario.h"

namespace faultline::harness {

using Complain = std::function<void(std::string path, std::string message)>;

/// Requires: the names of all topics are known.
void check_groups(const Scenario& scenario, const Complain& complain);

}  // namespace faultline::harness
