// A producing client of a run. It sends batches of numbered records, and records the responses.
#pragma once

#include "harness/systems/kafka/clients/member_life.h"
#include "harness/systems/kafka/clients/workload_state.h"
#include "runtime/env.h"

namespace faultline::harness {

/// The program of one producing node. Returns when the workload stops.
void run_producer(Env& env, WorkloadState& state, const Producer& spec, MemberLife& life);

}  // namespace faultline::harness
