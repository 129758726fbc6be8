#include "harness/campaign/candidate_runs.h"

#include <utility>

namespace faultline::harness {

PoolEvents OutcomeEvents::of_pool() const {
  return {.on_answer = [this](std::uint64_t place, const std::string& lines) { on_outcome(place, outcome_from_lines(lines)); },
          .on_crash = [this](std::uint64_t place, std::string how) { on_outcome(place, outcome_of_crash(std::move(how))); },
          .on_tick = on_tick,
          .enough = enough,
          .quiet = true};
}

void run_candidates(std::span<const Candidate> candidates, unsigned jobs, const RunScenario& run, const OutcomeEvents& events) {
  if (candidates.empty()) return;
  const auto work = [&](std::uint64_t place) { return to_lines(run(*candidates[place].scenario, candidates[place].seed)); };
  run_in_workers({0, candidates.size() - 1}, jobs, work, events.of_pool());
}

}  // namespace faultline::harness
