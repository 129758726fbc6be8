#include "harness/campaign/candidate_runs.h"

#include <utility>

#include "harness/campaign/encoding.h"

namespace faultline::harness {

PoolEvents OutcomeEvents::of_pool() const {
  return {
      .on_result =
          [this](std::uint64_t index, const std::string& result) {
            RunOutcome outcome;
            decode(result, outcome);
            on_outcome(index, outcome);
          },
      .on_crash = [this](std::uint64_t index,
                         std::string how) { on_outcome(index, outcome_of_crash(std::move(how))); },
      .on_tick = on_tick,
      .enough = enough,
      .quiet = true};
}

void run_candidates(std::span<const Candidate> candidates, unsigned jobs, const RunScenario& run,
                    const OutcomeEvents& events) {
  if (candidates.empty()) return;
  const auto work = [&](std::uint64_t index) {
    return encode(run(*candidates[index].scenario, candidates[index].seed));
  };
  run_in_workers({0, candidates.size() - 1}, jobs, work, events.of_pool());
}

}  // namespace faultline::harness
