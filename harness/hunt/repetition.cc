#include "harness/hunt/repetition.h"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/rules.h"
#include "harness/campaign/candidate_runs.h"
#include "harness/faults/words.h"
#include "harness/system.h"

namespace faultline::harness {

RepeatedFinding repeat_on(const Scenario& cluster, const Cause& cause, const Attempt& failure,
                          unsigned jobs, const std::function<bool()>& stop) {
  namespace anomaly = checkers::anomaly;
  Scenario scenario = failure.scenario;
  scenario.expect = {};
  scenario.bugs.clear();  // Only our own broker has them.
  // A fault may miss its request there, but a run in which the library did nothing is no evidence.
  std::erase(scenario.tolerate, anomaly::vacuous);
  if (!std::ranges::contains(scenario.tolerate, anomaly::not_performed))
    scenario.tolerate.emplace_back(anomaly::not_performed);
  if (const auto fitted = scenario.system->hosting().fit_to_cluster(scenario, cluster); !fitted)
    return {Repetition::not_tried(
        fmt::format("it cannot run on {}: {}", cluster.name, fitted.error().detail))};

  std::vector<Candidate> candidates;
  for (std::uint64_t offset = 0; offset < repetition_runs_max; ++offset)
    candidates.push_back({&scenario, failure.seed + offset});

  std::optional<std::uint64_t> seed;
  std::int64_t decided = 0;
  const auto take = [&](std::size_t index, const RunOutcome& outcome) {
    if (!seed && std::ranges::contains(outcome.reasons, Reason{cause.rule, cause.variant}))
      seed = candidates[index].seed;
    if (outcome.crash.empty() && !outcome.has(anomaly::not_checked) &&
        !outcome.has(anomaly::vacuous))
      ++decided;
  };
  run_candidates(candidates, jobs, outcome_of_run,
                 {.on_outcome = take, .on_tick = [] {}, .enough = [&] { return seed || stop(); }});

  const Attempt run{scenario, seed.value_or(failure.seed)};
  if (seed) return {Repetition::seen_on(cluster.name), run};
  if (stop()) return {Repetition::not_tried("the hunt was interrupted"), run};
  if (decided > 0) return {Repetition::absent_on(cluster.name, counted(decided, "run")), run};
  return {Repetition::not_tried(fmt::format("no run on {} had a verdict (a run of {} shows why)",
                                            cluster.name, file_of_repetition)),
          run};
}

}  // namespace faultline::harness
