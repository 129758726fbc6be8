// A producing client of a run. It sends batches of numbered records, and records the responses.
#pragma once

#include <string>

#include "harness/systems/kafka/run_state.h"
#include "runtime/env.h"

namespace faultline::harness {

/// The program of one producing node. `number` distinguishes its records from other senders'
/// records. `sent` counts its records across restarts. Returns when the workload stops.
void run_producer(Env& env, RunState& state, const Producer& spec, const std::string& node,
                  std::uint32_t number, std::uint64_t& sent);

}  // namespace faultline::harness
