#include "campaign/shrink.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <span>
#include <sstream>
#include <utility>

#include "base/suggest.h"
#include "campaign/shrink_needs.h"
#include "campaign/shrink_search.h"
#include "campaign/worker_pool.h"
#include "trial/draw.h"
#include "trial/trial.h"

namespace faultline::campaign {
namespace {

struct Failures {
  std::vector<std::string> rules;  // worst first, each once
  std::string crash;               // how the process died; then there is no other rule

  bool has(std::string_view rule) const { return std::ranges::find(rules, rule) != rules.end(); }
};

// Runs candidates in processes of their own, and knows by which rule they have to fail.
class TrialRuns {
 public:
  explicit TrialRuns(const ShrinkOptions& options) : options_(options) {}

  /// All by which a run fails. Errors: cancelled; resource_exhausted: no process could be started.
  Result<Failures> failures_of(const Candidate& run, bool twice, const std::function<bool()>& stop) {
    std::optional<Failures> found;
    run_all(std::span(&run, 1), twice, [&](std::size_t, Failures failures) { found = std::move(failures); }, stop);
    if (found) return *std::move(found);
    if (stop()) return Error(Errc::cancelled, "stopped before the first run had ended");
    return Error(Errc::resource_exhausted, "no process could be started");
  }

  /// From now on a run has to fail by `rule`; if that is a crash, its process has to die as that one did.
  void look_for(std::string rule, std::string crash) {
    rule_ = std::move(rule);
    crash_ = std::move(crash);
    progress_.rule = rule_;
  }

  std::optional<std::size_t> first_failing(std::span<const Candidate> candidates) {
    std::optional<std::size_t> failing;
    std::vector<bool> ended(candidates.size());
    std::size_t settled = 0;  // all before it have ended
    const auto take = [&](std::size_t place, const Failures& failures) {
      ended[place] = true;
      while (settled < ended.size() && ended[settled]) ++settled;
      if (failures.has(rule_) && failures.crash == crash_ && (!failing || place < *failing)) failing = place;
    };
    const auto enough = [&] { return options_.stop() || (failing && settled > *failing); };
    run_all(candidates, rule_ == failure::not_deterministic, take, enough);
    return failing;
  }

  void show(const trial::Scenario& smallest, std::string_view what) {
    progress_.what = what;
    progress_.faults = smallest.faults.size();
  }

  const std::string& rule() const { return rule_; }
  const std::string& crash() const { return crash_; }
  std::uint64_t count() const { return progress_.runs; }

 private:
  void run_all(std::span<const Candidate> runs, bool twice, const std::function<void(std::size_t place, Failures)>& take,
               const std::function<bool()>& enough) {
    const auto ended = [&](std::uint64_t place, Failures failures) {
      ++progress_.runs;
      take(place, std::move(failures));
    };
    const auto work = [&](std::uint64_t place) {
      const Candidate& run = runs[place];
      RunOutcome outcome = options_.run(*run.scenario, run.seed);
      if (twice && options_.run(*run.scenario, run.seed).hash != outcome.hash) {
        outcome.failed.emplace_back(failure::not_deterministic);
      }
      return fmt::format("{}", fmt::join(outcome.failed, "\n"));
    };
    run_in_workers(
        {0, runs.size() - 1}, options_.jobs, work,
        {.on_answer =
             [&](std::uint64_t place, const std::string& answer) {
               Failures failures;
               std::istringstream lines(answer);
               for (std::string rule; std::getline(lines, rule);) failures.rules.push_back(rule);
               ended(place, std::move(failures));
             },
         .on_crash = [&](std::uint64_t place,
                         std::string how) { ended(place, {.rules = {std::string(failure::crash)}, .crash = std::move(how)}); },
         .on_tick = [&] { options_.on_progress(progress_); },
         .enough = enough,
         .quiet = true});
  }

  const ShrinkOptions& options_;
  std::string rule_;
  std::string crash_;
  ShrinkProgress progress_;
};

std::string list_of(const std::vector<std::string>& rules) { return fmt::format("{}", fmt::join(rules, ", ")); }

// What the run is to be shrunk for. Errors: not_found.
Result<std::string> choose_rule(const Failures& failures, const trial::Expect& expect, const std::string& wanted) {
  if (!wanted.empty()) {
    if (failures.has(wanted)) return wanted;
    if (failures.rules.empty()) return Error(Errc::not_found, "nothing fails, '" + wanted + "' neither");
    const std::vector<std::string_view> known(failures.rules.begin(), failures.rules.end());
    const std::string_view closest = closest_word(wanted, known);
    return Error(Errc::not_found, closest.empty()
                                      ? fmt::format("'{}' does not fail; what fails is {}", wanted, list_of(failures.rules))
                                      : fmt::format("'{}' does not fail; did you mean '{}'?", wanted, closest));
  }
  std::vector<std::string> rules = failures.rules;
  std::erase(rules, checkers::anomaly::vacuous);
  if (rules.empty()) {
    return Error(Errc::not_found,
                 failures.rules.empty() ? "nothing fails" : "the run proved nothing, and a smaller one would prove less");
  }
  const auto is_expected = [&](const std::string& rule) {
    return rule == expect.finding || std::ranges::find(expect.also, rule) != expect.also.end();
  };
  const auto surprising = std::ranges::find_if_not(rules, is_expected);
  if (surprising != rules.end()) return *surprising;
  return failures.has(expect.finding) ? expect.finding : rules.front();
}

// Without what changes nothing of the run: what it must have done to mean anything, and names of streams from which no fault
// draws.
trial::Scenario tidied(trial::Scenario scenario) {
  trial::Checks& checks = scenario.checks;
  checks.require = {};
  checks.min_deletions = checks.min_started_over = checks.min_recreated = 0;
  scenario.liveness.min_demanded = 0;
  for (trial::FaultSpec& fault : scenario.faults) {
    const bool draws = fault.kind == trial::FaultKind::split || fault.kind == trial::FaultKind::bridge;
    if (!draws) fault.id.clear();
  }
  return scenario;
}

trial::Expect expectation_of(const Failures& failures, const std::string& rule) {
  trial::Expect expect;
  if (rule == failure::crash || rule == failure::not_deterministic) return expect;
  expect.finding = rule;
  expect.also = failures.rules;
  std::erase(expect.also, rule);
  return expect;
}

}  // namespace

RunOutcome outcome_of_trial(const trial::Scenario& scenario, std::uint64_t seed) {
  const trial::RunResult result = trial::run_trial(scenario, seed);
  RunOutcome outcome{.failed = {}, .hash = result.hash};
  for (const checkers::Finding& finding : result.findings) {
    if (std::ranges::find(outcome.failed, finding.anomaly) == outcome.failed.end()) outcome.failed.push_back(finding.anomaly);
  }
  return outcome;
}

Result<Shrunk> shrink(const trial::Scenario& scenario, std::uint64_t seed, const ShrinkOptions& options) {
  TrialRuns runs(options);
  trial::Scenario drawn = trial::draw(scenario, seed).scenario;
  drawn.expect = {};
  const Failures failures = TRY(runs.failures_of({&drawn, seed}, true, options.stop));
  runs.look_for(TRY(choose_rule(failures, scenario.expect, options.rule)), failures.crash);

  const trial::Scenario tidy = tidied(drawn);
  const Candidate candidate{&tidy, seed};
  const bool still_fails = runs.first_failing(std::span(&candidate, 1)).has_value();
  Smallest smallest = find_smallest(
      still_fails ? tidy : drawn, seed, [&](std::span<const Candidate> candidates) { return runs.first_failing(candidates); },
      {.max_tries = options.max_tries,
       .stop = options.stop,
       .on_search = [&](const trial::Scenario& smaller, std::string_view what) { runs.show(smaller, what); }});

  // The search has run it with other seeds since, and what comes with the failure is different for each. It is one run: no signal
  // ends it.
  const Failures left = TRY(runs.failures_of({&smallest.scenario, smallest.seed}, false, [] { return false; }));
  Shrunk shrunk;
  shrunk.needs = needs_of(smallest.scenario);
  shrunk.scenario = std::move(smallest.scenario);
  shrunk.scenario.expect = expectation_of(left, runs.rule());
  shrunk.seed = smallest.seed;
  shrunk.rule = runs.rule();
  shrunk.crash = runs.crash();
  shrunk.minimal = smallest.minimal;
  shrunk.tries = smallest.tries;
  shrunk.runs = runs.count();
  shrunk.faults_before = drawn.faults.size();
  return shrunk;
}

}  // namespace faultline::campaign
