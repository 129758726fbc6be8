// Finds a seed for the failure of a real run, so that it can be replayed, shrunk and explained.
//
// The search takes turns between three scenarios. The first has the faults at the times and nodes
// at which they really hit. But another server may lead in the simulator, so the second keeps the
// roles of the file. The third also varies the times, because real processes start and react later.
#pragma once

#include <span>

#include "harness/why/investigate.h"

namespace faultline::harness {

/// Returns `sampled` with one fault for each that has hit, at its time and with its nodes.
Scenario scenario_as_run(const Scenario& sampled, std::span<const RunEvent> events);

struct RealFailureSearch {
  std::optional<Failure> found;
  std::uint64_t runs = 0;
};

/// Searches until a run has `real.real_reason`, or `stop` returns true.
/// Requires: real.as_run is set.
RealFailureSearch search_seed_for(const Failure& real, unsigned jobs,
                                  const std::function<bool()>& stop);

}  // namespace faultline::harness
