// The oracle: what a program does when nothing goes wrong is what it owes when something does.
//
// The run without faults is made twice, with another seed, date and pace of the input. If the outputs differ, they contain
// something that changes with each run, and no run under faults could be compared with them.
#pragma once

#include <cstdint>
#include <memory>

#include "base/result.h"
#include "harness/systems/kafka/programs/observation.h"

namespace faultline::harness {

/// The seed of the first run. Under it, a run with faults is the same run until the first of them strikes.
inline constexpr std::uint64_t oracle_seed = 1;

/// The first of the two runs. This process remembers it, and so do its forks. Requires: the scenario was drawn, and has a
/// program. Errors, each with a message for the user: truncated: the program wrote nothing; malformed: the two runs differ, or
/// the program fails without any fault; those of sim::process::Machine and of input_of().
const Result<Observation>& oracle_of(const Scenario& drawn);

}  // namespace faultline::harness
