// The baseline is a program's behaviour without faults. It defines what is expected of the program
// under faults.
//
// The fault-free run is made twice. The first run measures the program's timers and its pace, and
// the input of the second run is timed to match. The two runs also have different seeds and dates.
// Whatever differs between their outputs is left out of the comparison (records/comparison.h).
// Input with transactions or gaps gets one additional run.
#pragma once

#include <cstdint>
#include <memory>

#include "base/result.h"
#include "harness/programs/application/observation.h"

namespace faultline::harness {

/// Holds one observation for each entry of applications_of().
using Baseline = std::deque<Observation>;

/// The seed of the baseline. With this seed, a run with faults is identical to the baseline until
/// the first fault is injected.
inline constexpr std::uint64_t baseline_seed = 1;

/// Returns the scenario's baseline, which is cached in this process and its forks. Requires: the
/// scenario was sampled, and has a program.
/// Errors, each with a message for the user:
/// - closed: the program crashes, so there is no output to compare with;
/// - truncated: the program wrote nothing;
/// - malformed: the two runs differ;
/// - timed_out: the program does not finish;
/// - the errors of sim::process::Machine and input_of().
const Result<Baseline>& baseline_of(const Scenario& sampled);

/// Returns: how many runs the baseline takes for plain input. A producer that confirms its records
/// needs no second run.
std::size_t baseline_runs_of(const Scenario& scenario);

/// Returns a text such as "without any fault, the program crashed 2 times: ...", with the program's
/// last lines. The text is empty if the program did not crash.
std::string crashes_in(const Observation& baseline);

}  // namespace faultline::harness
