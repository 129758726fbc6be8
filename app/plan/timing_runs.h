// The required runs whose fault shows something only through what happens meanwhile:
//
//   a late error   the program sends further requests before it learns that one has failed
//   a takeover     one instance is paused before a write, until another has made that write
//
// The length of a program's lease is in its own data, so a pause cannot be planned to outlast it.
// The pause ends when the traffic shows the takeover (takeover_probe).
#pragma once

#include "app/plan/planned_run.h"

namespace faultline::harness {

/// This outlasts a lease of five minutes and the poll that follows it.
inline constexpr Duration takeover_time_max = 6min;

/// Requires: the baseline has reached each of `moments`.
std::vector<PlannedRun> timing_runs(FaultCategory category, std::span<const Moment> moments,
                                    const FaultSetting& setting);

}  // namespace faultline::harness
