// The times of a scenario, which the shrinker tries to make shorter and rounder.
//
// A fault's time is expressed as the pause before it. When one pause becomes shorter, everything
// after it moves earlier, including the end of the workload.
#pragma once

#include <vector>

#include "base/time.h"
#include "harness/scenario/scenario.h"

namespace faultline::harness {

/// Steps decide how long their workload lasts, so `duration` then only bounds the times of faults.
inline bool has_own_duration(const Scenario& scenario) {
  return scenario.steps.empty() || !scenario.faults.empty();
}

/// Returns the pause before each fault and after the last one. These are followed by the faults'
/// own time parameters, such as their duration and restart delay.
/// Requires: `scenario` was sampled (harness/scenario/sampling.h).
std::vector<Duration> times_of(const harness::Scenario& scenario);

/// Returns the scenario with these times. Requires: `times` has as many entries as
/// times_of(scenario), and none is negative.
harness::Scenario with_times(harness::Scenario scenario, const std::vector<Duration>& times);

/// Returns the shorter times that are worth trying, the simplest first: zero, a tenth, a half, and
/// `time` cut to fewer digits.
std::vector<Duration> shorter_than(Duration time);

/// Returns the scenario cut off at `end`, which becomes the end of its workload.
harness::Scenario ending_at(harness::Scenario scenario, Duration end);

/// Removes `count` faults starting at index `first`, and the time from there to the next fault, so
/// everything after them happens sooner. Requires: there is such a next fault.
harness::Scenario without_stretch(harness::Scenario scenario, std::size_t first, std::size_t count);

}  // namespace faultline::harness
