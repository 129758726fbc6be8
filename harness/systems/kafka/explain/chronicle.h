// The chronicle of a run: its faults, and what they changed in replicas, metadata and quorum, as facts.
//
// It compares the state of a server after each of its turns with the state before, and listens to trace events. It only looks:
// the run is the same without it. It knows what a log and a leader are, and nothing of exhibits.
#pragma once

#include <cstdint>

#include "harness/run/run.h"
#include "harness/systems/kafka/explain/fact.h"

namespace faultline::harness {

/// run_scenario(), which tells each fact at once, so that facts are known also of a run that its process does not survive.
RunResult run_chronicled(const Scenario& scenario, std::uint64_t seed, const TellFact& tell);

}  // namespace faultline::harness
