// The baseline: what a program does when nothing goes wrong is what is expected of it when something does.
//
// The run without faults is made twice. The first one measures the program's timers and its pace, and the input of the second one
// follows those. The two also have different seeds and dates. What differs between their outputs is left out of the
// comparison (records/comparison.h). Input with transactions or gaps has one more run of its own.
#pragma once

#include <cstdint>
#include <memory>

#include "base/result.h"
#include "harness/programs/application/observation.h"

namespace faultline::harness {

/// It has one observation for each of applications_of().
using Baseline = std::deque<Observation>;

/// The seed of the baseline. Under it, a run with faults is the same run until the first of them is injected.
inline constexpr std::uint64_t baseline_seed = 1;

/// This process remembers the result, and so do its forks. Requires: the scenario was drawn, and has a program.
/// Errors, each with a message for the user: closed: the program crashes, and so has no output to compare with; truncated: it
/// wrote nothing; malformed: the two runs differ; timed_out: it does not finish; those of sim::process::Machine and of
/// input_of().
const Result<Baseline>& baseline_of(const Scenario& drawn);

/// Returns: how many runs that takes for plain input. A producer that confirms its records needs no second one.
std::size_t baseline_runs_of(const Scenario& scenario);

/// "without any fault, the program crashed 2 times: ...", with its last lines; empty if it has not.
std::string crashes_in(const Observation& baseline);

}  // namespace faultline::harness
