#include "harness/hunt/repetition.h"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/rules.h"
#include "harness/campaign/candidate_runs.h"
#include "harness/faults/words.h"
#include "harness/system.h"

namespace faultline::harness {
namespace {

/// Returns a way to run after which `unfired` lists those of `faults` that have had no effect.
RunScenario noting_idle_faults(const std::vector<FaultSpec>& faults) {
  return [&faults](const Scenario& scenario, std::uint64_t seed) {
    const RunResult result = run_scenario(scenario, seed);
    RunOutcome outcome = outcome_of(result);
    for (std::size_t index = 0; index < faults.size(); ++index) {
      if (!std::ranges::contains(result.effective_faults, faults[index].id))
        outcome.unfired.push_back(index);
    }
    return outcome;
  };
}

}  // namespace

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
  std::vector<std::vector<std::size_t>> decided;  // The idle faults of each run with a verdict.
  const auto take = [&](std::size_t index, const RunOutcome& outcome) {
    if (!seed && std::ranges::contains(outcome.reasons, Reason{cause.rule, cause.variant}))
      seed = candidates[index].seed;
    if (outcome.crash.empty() && !outcome.has(anomaly::not_checked) &&
        !outcome.has(anomaly::vacuous))
      decided.push_back(outcome.unfired);
  };
  const RunScenario run_one = noting_idle_faults(failure.scenario.faults);
  run_candidates(candidates, jobs, run_one,
                 {.on_outcome = take, .on_tick = [] {}, .enough = [&] { return seed || stop(); }});

  const Attempt run{scenario, seed.value_or(failure.seed)};
  if (seed) return {Repetition::seen_on(cluster.name, scenario.faults), run};

  // The finding may need each fault that had an effect in its own run.
  std::vector<std::size_t> needless;
  const auto has_needed_faults = [&](const std::vector<std::size_t>& idle) {
    return std::ranges::includes(needless, idle);
  };
  if (!std::ranges::all_of(decided, has_needed_faults)) {
    const Candidate original{&failure.scenario, failure.seed};
    const auto note = [&](std::size_t, const RunOutcome& outcome) { needless = outcome.unfired; };
    run_candidates({&original, 1}, 1, run_one,
                   {.on_outcome = note, .on_tick = [] {}, .enough = stop});
  }

  if (stop()) return {Repetition::not_tried("the hunt was interrupted"), run};
  if (const std::int64_t alike = std::ranges::count_if(decided, has_needed_faults); alike > 0)
    return {Repetition::absent_on(cluster.name, counted(alike, "run")), run};
  if (!decided.empty())
    return {Repetition::not_tried(
                fmt::format("in each run on {} one of its faults had no effect", cluster.name)),
            run};
  return {Repetition::not_tried(fmt::format("no run on {} had a verdict (a run of {} shows why)",
                                            cluster.name, file_of_repetition)),
          run};
}

}  // namespace faultline::harness
