// A client's pause must not outlast the run, or a client that acts once a minute would look stuck.
#pragma once

#include <algorithm>

#include "harness/run/run.h"

namespace faultline::harness {

/// Returns `pause`, or a shorter one if it would go on long after the workload.
inline Duration within_run(const Run& run, Duration pause) {
  constexpr Duration overrun = 2s;
  if (has_episodes(run.scenario)) return std::min(pause, run.scenario.episodes.length);
  const Duration left = after(run.began(), run.scenario.duration) - run.world.now();
  return std::min(pause, std::max(left, Duration{}) + overrun);
}

}  // namespace faultline::harness
