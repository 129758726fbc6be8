// What the clients of a healed ensemble must achieve. Each condition describes what is still
// missing, or returns an empty string.
#pragma once

#include <functional>
#include <string>

#include "harness/systems/zookeeper/run_state.h"

namespace faultline::harness::zk {

/// Describes a client that has not finished a step after `since`.
std::string stuck_client(const RunState& state, Time since);
/// Describes a client's wrong view of the election or of the registered services.
std::string false_belief(const RunState& state);

/// Runs the world until nothing is `missing`. After the scenario's bound and `extra`, reports
/// no-progress and returns false.
bool await_progress(Run& run, const std::function<std::string()>& missing, Duration extra = {});

}  // namespace faultline::harness::zk
