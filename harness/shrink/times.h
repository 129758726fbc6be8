// The times of a scenario, for shrinking: each may become shorter, and so rounder.
//
// Faults are placed by the pause before them: when one pause becomes shorter, all that follows moves along, the end of the
// workload included.
#pragma once

#include <vector>

#include "base/time.h"
#include "harness/scenario/scenario.h"

namespace faultline::harness {

/// The pause before each fault and after the last one, then what the faults state: how long they last, when a node comes back ...
/// Requires: `scenario` was drawn (harness/scenario/draw.h).
std::vector<Duration> times_of(const harness::Scenario& scenario);

/// The scenario with these times. Requires: as many as times_of(scenario) has; none is negative.
harness::Scenario with_times(harness::Scenario scenario, const std::vector<Duration>& times);

/// Shorter times than `time` that are worth trying, the simplest first: nothing, a tenth, a half, `time` cut to fewer digits.
std::vector<Duration> shorter_than(Duration time);

/// The scenario as it is until `end`, when its workload is over.
harness::Scenario ending_at(harness::Scenario scenario, Duration end);

/// The scenario without `count` faults from the `first` on, and without the time from there to the next fault: all that follows
/// comes sooner. Requires: there is such a next fault.
harness::Scenario without_stretch(harness::Scenario scenario, std::size_t first, std::size_t count);

}  // namespace faultline::harness
