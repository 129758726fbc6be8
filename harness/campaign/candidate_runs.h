// Runs several scenarios and seeds in worker processes, because a run may crash its process.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>

#include "harness/campaign/worker_pool.h"
#include "harness/scenario/scenario.h"
#include "harness/shrink/reason.h"

namespace faultline::harness {

/// A scenario and a seed to try, in search of a failure.
struct Candidate {
  const harness::Scenario* scenario = nullptr;
  std::uint64_t seed = 0;
};

using RunScenario =
    std::function<RunOutcome(const harness::Scenario& scenario, std::uint64_t seed)>;

struct OutcomeEvents {
  std::function<void(std::size_t index, const RunOutcome& outcome)> on_outcome;
  std::function<void()> on_tick;
  std::function<bool()> enough;

  /// Returns pool events for workers that send an encoded RunOutcome. Requires: this object
  /// outlives the result.
  PoolEvents of_pool() const;
};

void run_candidates(std::span<const Candidate> candidates, unsigned jobs, const RunScenario& run,
                    const OutcomeEvents& events);

}  // namespace faultline::harness
