// An admin client of a run. It creates, grows and deletes its own topics, and deletes records from
// the scenario's topics.
#pragma once

#include <string>

#include "harness/systems/kafka/run_state.h"
#include "runtime/env.h"

namespace faultline::harness {

/// Runs one admin node until the workload stops. `starts` counts the node's starts.
void run_admin(Env& env, RunState& state, const Admin& spec, const std::string& node,
               std::uint64_t& starts);

}  // namespace faultline::harness
