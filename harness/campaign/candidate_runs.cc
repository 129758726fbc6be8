#include "harness/campaign/candidate_runs.h"

#include <utility>

#include "harness/campaign/encoding.h"

namespace faultline::harness {

PoolEvents OutcomeEvents::of_pool() const {
  return {.on_answer =
              [this](std::uint64_t place, const std::string& answer) {
                RunOutcome outcome;
                decode(answer, outcome);
                on_outcome(place, outcome);
              },
          .on_crash = [this](std::uint64_t place, std::string how) { on_outcome(place, outcome_of_crash(std::move(how))); },
          .on_tick = on_tick,
          .enough = enough,
          .quiet = true};
}

void run_candidates(std::span<const Candidate> candidates, unsigned jobs, const RunScenario& run, const OutcomeEvents& events) {
  if (candidates.empty()) return;
  const auto work = [&](std::uint64_t place) { return encode(run(*candidates[place].scenario, candidates[place].seed)); };
  run_in_workers({0, candidates.size() - 1}, jobs, work, events.of_pool());
}

}  // namespace faultline::harness
