// When a hunt makes its runs series of episodes, and how many of those may restart a server.
//
// A JVM takes seconds of processor time to start, and a fault takes a fraction of that. Both costs
// are measured in wall time, because only one thread of a run works at any moment.
#pragma once

#include <cstdint>

#include "harness/scenario/scenario.h"

namespace faultline::harness {

/// What one or more runs have cost.
struct RunCost {
  double set_up_seconds = 0;
  double other_seconds = 0;
  std::uint64_t servers = 0;  // Summed over the runs, as are the other two.
  std::uint64_t restarts = 0;
  std::uint64_t episodes = 0;

  RunCost& operator+=(const RunCost& other);
};

/// Returns the profile for the next runs. `cost` is that of its runs so far, and `runs` their
/// number. It has episodes if `profile` has, or if its start is expensive and it is free to choose
/// its faults.
Scenario fitted_to_cost(const Scenario& profile, const RunCost& cost, std::uint64_t runs);

}  // namespace faultline::harness
