// Runs of several scenarios and seeds, each in a process that may die of it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>

#include "campaign/reason.h"
#include "campaign/worker_pool.h"
#include "trial/scenario.h"

namespace faultline::campaign {

/// A run that may fail.
struct Candidate {
  const trial::Scenario* scenario = nullptr;
  std::uint64_t seed = 0;
};

using RunScenario = std::function<RunOutcome(const trial::Scenario& scenario, std::uint64_t seed)>;

struct OutcomeEvents {
  std::function<void(std::size_t place, const RunOutcome& outcome)> on_outcome;
  std::function<void()> on_tick;
  std::function<bool()> enough;

  /// For workers that answer with to_lines(). Requires: this outlives the result.
  PoolEvents of_pool() const;
};

void run_candidates(std::span<const Candidate> candidates, unsigned jobs, const RunScenario& run, const OutcomeEvents& events);

}  // namespace faultline::campaign
