// Waits for what a healed ensemble must achieve. A condition describes what is still missing, or
// returns an empty string.
#pragma once

#include <functional>
#include <string>

#include "harness/systems/zookeeper/run_state.h"

namespace faultline::harness::zk {

/// Runs the world until nothing is `missing`. After the scenario's bound and `extra`, reports
/// no-progress and returns false.
bool await_progress(Run& run, const std::function<std::string()>& missing, Duration extra = {});

}  // namespace faultline::harness::zk
