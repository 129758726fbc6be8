// A producing client of a run: sends batches of numbered records and writes down what it was told.
#pragma once

#include <string>

#include "harness/systems/kafka/run_state.h"
#include "runtime/env.h"

namespace faultline::harness {

/// The program of one producing node. `number` tells its records from those of all others. `sent` counts its records over all its
/// starts. Returns when the workload stops.
void run_producer(Env& env, RunState& state, const Producer& spec, const std::string& node, std::uint32_t number,
                  std::uint64_t& sent);

}  // namespace faultline::harness
