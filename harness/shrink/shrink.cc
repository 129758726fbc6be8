#include "harness/shrink/shrink.h"

#include <algorithm>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <utility>

#include "base/random.h"
#include "harness/run/run.h"
#include "harness/scenario/sampling.h"
#include "harness/scenario/scenario_file.h"
#include "harness/shrink/needs.h"
#include "harness/shrink/search.h"

namespace faultline::harness {
namespace {

// Runs candidates in separate processes, and checks whether they violate the required rule.
class ShrinkRuns {
 public:
  explicit ShrinkRuns(const ShrinkOptions& options) : options_(options) {}

  /// Returns all failures of the original run. Errors: cancelled; resource_exhausted if no process
  /// could be started. A run with episodes is too expensive to be checked for determinism here.
  Result<RunOutcome> failures_of(const Candidate& run) {
    std::optional<RunOutcome> found;
    run_all(
        std::span(&run, 1), /*twice=*/!has_episodes(*run.scenario),
        [&](std::size_t, RunOutcome failures) { found = std::move(failures); }, options_.stop);
    if (found) return failed_[key_of(run)] = *std::move(found);
    if (options_.stop()) return Error(Errc::cancelled, "stopped before the first run had ended");
    return Error(Errc::resource_exhausted, "no process could be started");
  }

  /// From now on, only a failure with this signature counts.
  void look_for(Signature signature) {
    signature_ = std::move(signature);
    progress_.rule = signature_.rule;
  }

  /// Requires: the run was made, and has failed.
  const RunOutcome& outcome_of_failed(const Candidate& run) const {
    return failed_.at(key_of(run));
  }

  void heed_time() { heeds_time_ = true; }
  bool must_stop() const {
    return options_.stop() || progress_.runs >= options_.runs_max ||
           (heeds_time_ && options_.is_out_of_time());
  }

  bool fails(const harness::Scenario& scenario, std::uint64_t seed) {
    const Candidate candidate{&scenario, seed};
    return first_failing(std::span(&candidate, 1)).has_value();
  }

  // Runs the candidates in parallel, and returns the lowest index that fails with the wanted
  // signature.
  std::optional<std::size_t> first_failing(std::span<const Candidate> candidates) {
    if (must_stop()) return std::nullopt;
    if (!candidates.empty() && failed_.contains(key_of(candidates.front()))) return 0;

    std::optional<std::size_t> failing;
    RunOutcome of_failing;
    std::vector<bool> ended(candidates.size());
    std::size_t settled = 0;  // All candidates before this index have ended.
    const auto take = [&](std::size_t index, const RunOutcome& failures) {
      ended[index] = true;
      while (settled < ended.size() && ended[settled]) ++settled;
      if (!signature_.matches(failures) || (failing && index > *failing)) return;
      failing = index;
      of_failing = failures;
    };
    const auto enough = [&] { return must_stop() || (failing && settled > *failing); };

    const std::uint64_t runs_before = progress_.runs;
    run_all(candidates, rule() == failure::not_deterministic, take, enough);
    // Workers may also have run later candidates. Those runs are not counted, because their number
    // varies and the report should be reproducible.
    if (failing) progress_.runs = runs_before + *failing + 1;
    if (failing) failed_[key_of(candidates[*failing])] = std::move(of_failing);
    return failing;
  }

  void show(const harness::Scenario& smallest, std::string_view what) {
    progress_.what = what;
    progress_.faults = smallest.faults.size();
  }

  const std::string& rule() const { return signature_.rule; }
  const std::string& crash() const { return signature_.first.crash; }
  std::uint64_t count() const { return progress_.runs; }

 private:
  static std::uint64_t key_of(const Candidate& run) {
    return hash_text(write_scenario(*run.scenario) + std::to_string(run.seed));
  }

  void run_all(std::span<const Candidate> runs, bool twice,
               const std::function<void(std::size_t index, RunOutcome)>& take,
               const std::function<bool()>& enough) {
    const auto ended = [&](std::size_t index, const RunOutcome& outcome) {
      ++progress_.runs;
      take(index, outcome);
    };
    const auto run = [&](const harness::Scenario& scenario, std::uint64_t seed) {
      RunOutcome outcome = options_.run(scenario, seed);
      if (twice && options_.run(scenario, seed).hash != outcome.hash)
        outcome.failed.emplace_back(failure::not_deterministic);
      return outcome;
    };
    run_candidates(runs, options_.jobs, run,
                   {.on_outcome = ended,
                    .on_tick = [&] { options_.on_progress(progress_); },
                    .enough = enough});
  }

  const ShrinkOptions& options_;
  Signature signature_;
  ShrinkProgress progress_;
  std::map<std::uint64_t, RunOutcome> failed_;
  bool heeds_time_ = false;
};

// Removes the parts that do not affect the run: the requirements for a meaningful run, and the ids
// of faults that do not use their random stream.
harness::Scenario tidied(harness::Scenario scenario) {
  scenario.system->shrinking().drop_requirements(scenario);
  for (harness::FaultSpec& fault : scenario.faults) {
    const bool samples = fault.kind == FaultKind::split || fault.kind == FaultKind::bridge ||
                         fault.kind == FaultKind::late_thread;
    if (!samples) fault.id.clear();
  }
  return scenario;
}

// Returns the scenario in which each late thread has the name that was drawn for it. A draw depends
// on what has run before, so a shorter run would get other threads.
Scenario with_drawn_threads(Scenario scenario, const RunOutcome& outcome) {
  for (std::size_t i = 0; i < outcome.threads.size(); ++i) {
    if (!outcome.threads[i].empty()) scenario.faults[i].thread = outcome.threads[i];
  }
  return scenario;
}

// Returns the numbers of the episodes in which a fault was injected, in their order.
std::vector<std::int64_t> episodes_with_faults(const Scenario& scenario,
                                               const RunOutcome& outcome) {
  std::set<std::int64_t> turns;
  for (std::size_t i = 0; i < scenario.faults.size(); ++i) {
    if (std::ranges::count(outcome.unfired, i) == 0) turns.insert(scenario.faults[i].turn);
  }
  return {turns.begin(), turns.end()};
}

Scenario only_episodes(Scenario scenario, std::int64_t first, std::int64_t last) {
  std::erase_if(scenario.faults,
                [&](const FaultSpec& fault) { return fault.turn < first || fault.turn > last; });
  return scenario;
}

// Returns how many of `turns` a run needs to fail. With the same seed, a run of the first episodes
// is the beginning of the whole run, so a bisection finds the episode that has lost a record.
std::size_t episodes_until_failure(const Scenario& scenario, std::uint64_t seed,
                                   std::span<const std::int64_t> turns, ShrinkRuns& runs) {
  std::size_t passing = 0;
  std::size_t failing = turns.size();
  while (failing - passing > 1) {
    const std::size_t middle = (passing + failing) / 2;
    (runs.fails(only_episodes(scenario, 0, turns[middle - 1]), seed) ? failing : passing) = middle;
  }
  return failing;
}

// Cuts off the episodes after the failure. Then returns the smallest of these that fails: the last
// episode alone, with any of a few seeds; the last two, four and so on; all.
std::pair<Scenario, std::uint64_t> cut_to_episodes(const Scenario& sampled, std::uint64_t seed,
                                                   const RunOutcome& failures, ShrinkRuns& runs) {
  constexpr std::uint64_t seeds_of_last_episode = 3;
  runs.show(sampled, "episodes");
  const Scenario drawn = with_drawn_threads(sampled, failures);
  std::vector<std::int64_t> turns = episodes_with_faults(sampled, failures);
  // The run may have ended in an episode whose faults were still waiting for their probe.
  std::int64_t last = turns.empty() ? -1 : turns.back() + 1;
  const std::size_t needed =
      failures.has_failed_check ? turns.size() : episodes_until_failure(drawn, seed, turns, runs);
  const bool is_shortened = needed < turns.size();
  turns.resize(needed);
  if (is_shortened) last = turns.back();
  const Scenario until_failure = only_episodes(drawn, 0, last);

  std::deque<Scenario> cuts;
  std::vector<Candidate> candidates;
  for (std::size_t kept = 1; kept < turns.size(); kept *= 2) {
    cuts.push_back(only_episodes(drawn, turns[turns.size() - kept], turns.back()));
    for (std::uint64_t i = 0; i < (kept == 1 ? seeds_of_last_episode : 1); ++i)
      candidates.push_back({&cuts.back(), seed + i});
  }
  if (!is_shortened) candidates.push_back({&until_failure, seed});
  if (const std::optional<std::size_t> failing = runs.first_failing(candidates))
    return {*candidates[*failing].scenario, candidates[*failing].seed};
  return {is_shortened ? until_failure : sampled, seed};
}

using Fix = harness::Scenario (*)(harness::Scenario scenario);

harness::Scenario without_known_bugs(harness::Scenario scenario) {
  scenario.bugs.clear();
  return scenario;
}

harness::Scenario with_no_fault(harness::Scenario scenario) {
  scenario.faults.clear();
  return scenario;
}

// Returns the changes that make the original run pass: removing its bugs, or its faults. They must
// also make each smaller run pass, or that run fails for another reason. For example, a run with
// too few producers misses a throughput bound even without faults. Safety rules need no check
// without faults, because doing less cannot violate them.
std::vector<Fix> fixes_of(const harness::Scenario& scenario, std::uint64_t seed, ShrinkRuns& runs) {
  std::vector<Fix> fixes{without_known_bugs};
  if (runs.rule() == checkers::anomaly::bound_exceeded || runs.rule() == failure::predicate)
    fixes.push_back(with_no_fault);
  std::erase_if(
      fixes, [&](Fix fix) { return fix(scenario) == scenario || runs.fails(fix(scenario), seed); });
  return fixes;
}

harness::Expect expectation_of(const RunOutcome& failures, const std::string& rule) {
  harness::Expect expect;
  if (checkers::find_rule(rule) == nullptr) return expect;
  expect.finding = rule;
  expect.also = failures.failed;
  std::erase(expect.also, rule);
  std::erase(expect.also, failure::not_deterministic);
  return expect;
}

// Makes the scenario tolerate vacuous runs. The shrunk scenario may be so small that some seeds
// acknowledge no record, but it must still pass once the bug is fixed. A run of an external program
// is also vacuous if the program cannot start, so such a scenario never tolerates that.
void excuse_vacuity(harness::Scenario& scenario) {
  if (!external_programs_of(scenario).empty()) return;

  std::erase(scenario.expect.also, checkers::anomaly::vacuous);
  std::erase(scenario.tolerate, checkers::anomaly::vacuous);
  std::erase(scenario.tolerate, checkers::anomaly::not_performed);
  scenario.tolerate.emplace_back(checkers::anomaly::vacuous);
}

}  // namespace

Result<Shrunk> shrink(const harness::Scenario& scenario, std::uint64_t seed,
                      const ShrinkOptions& options) {
  ShrinkRuns runs(options);
  harness::Scenario sampled = harness::sample(scenario, seed).scenario;
  sampled.expect = {};
  const RunOutcome failures = TRY(runs.failures_of({&sampled, seed}));
  runs.look_for(TRY(signature_of(failures, scenario.expect, options.rule)));

  harness::Scenario first = sampled;
  std::uint64_t first_seed = seed;
  if (has_episodes(sampled)) {
    std::tie(first, first_seed) = cut_to_episodes(sampled, seed, failures, runs);
  } else if (const harness::Scenario tidy = tidied(sampled); runs.fails(tidy, seed)) {
    first = tidy;
  }
  const std::vector<std::size_t> unfired =
      has_episodes(sampled) ? runs.outcome_of_failed({&first, first_seed}).unfired
                            : failures.unfired;
  const std::vector<Fix> fixes = fixes_of(sampled, seed, runs);
  const auto same_cause = [&](const Candidate& smaller) {
    const auto helps = [&](Fix fix) { return !runs.fails(fix(*smaller.scenario), smaller.seed); };
    return std::ranges::all_of(fixes, helps) && !runs.must_stop();
  };

  Smallest smallest = find_smallest(
      first, first_seed,
      [&](std::span<const Candidate> candidates) { return runs.first_failing(candidates); },
      {.max_tries = options.max_tries,
       .rule = runs.rule(),
       .stop = [&] { return runs.must_stop(); },
       .on_search = [&](const harness::Scenario& smaller,
                        std::string_view what) { runs.show(smaller, what); },
       .same_cause = same_cause,
       .unfired = unfired,
       .on_coarse_end = [&] { runs.heed_time(); }});
  const RunOutcome& left = runs.outcome_of_failed({&smallest.scenario, smallest.seed});

  Shrunk shrunk;
  shrunk.needs = needs_of(smallest.scenario);
  shrunk.scenario = std::move(smallest.scenario);
  shrunk.scenario.expect = expectation_of(left, runs.rule());
  if (!shrunk.scenario.expect.finding.empty()) excuse_vacuity(shrunk.scenario);
  shrunk.seed = smallest.seed;
  shrunk.rule = runs.rule();
  shrunk.crash = runs.crash();
  shrunk.minimal = smallest.minimal;
  shrunk.tries = smallest.tries;
  shrunk.runs = runs.count();
  shrunk.faults_before = sampled.faults.size();
  shrunk.impact_before = failures.impact;
  shrunk.impact = left.impact;
  return shrunk;
}

}  // namespace faultline::harness
