// A consuming client of a run. It reads its assigned partitions, and records what it receives.
#pragma once

#include <string>

#include "harness/systems/kafka/clients/workload_state.h"
#include "runtime/env.h"

namespace faultline::harness {

class StepInbox;

/// Runs one consumer node until the workload stops. `starts` counts the node's starts. With
/// `steps`, it does only what they tell it.
void run_consumer(Env& env, WorkloadState& state, const Consumer& spec, const std::string& node,
                  std::uint64_t& starts, StepInbox* steps = nullptr);

}  // namespace faultline::harness
