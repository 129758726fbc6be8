#include "harness/why/investigate.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "harness/faults/words.h"
#include "harness/report/artifact.h"
#include "harness/scenario/sampling.h"
#include "harness/shrink/needs.h"
#include "harness/why/experiments.h"
#include "harness/why/explainer.h"
#include "reports/html/assets.h"

namespace faultline::harness {
namespace {

using Extent = InvestigateOptions::Shrinking;

// Such runs are so expensive that their number limits the search, and not the time.
bool has_costly_runs(const Failure& failure) {
  return has_episodes(failure.scenario) || checkers::blames_library(failure.rule);
}

Result<Shrunk> shrink_failure(const Failure& found, const InvestigateOptions& options) {
  const auto deadline = std::chrono::steady_clock::now() + options.budget * 2 / 3;
  ShrinkOptions search{.rule = found.rule, .jobs = options.jobs, .max_tries = options.max_tries};
  search.on_progress = [&](const ShrinkProgress& now) {
    if (!now.rule.empty())
      options.on_progress(
          fmt::format("shrinking {}, {} left, leaving out {}", now.rule,
                      counted(static_cast<std::int64_t>(now.faults), "fault"), now.what),
          now.runs);
  };
  search.is_out_of_time = options.is_out_of_time;
  const bool is_limited = options.shrinking == Extent::within_budget;
  const bool counts_runs = has_costly_runs(found);
  if (is_limited && counts_runs) search.runs_max = options.episode_runs_max;
  search.stop = [&] {
    return options.stop() ||
           (is_limited && !counts_runs && std::chrono::steady_clock::now() >= deadline);
  };

  Result<Shrunk> shrunk = shrink(found.scenario, found.seed, search);
  // The shrunk scenario must end with the same status as the original scenario. So it expects its
  // finding only if the original does.
  if (shrunk && !found.scenario.expect.names(shrunk->rule)) shrunk->scenario.expect = {};

  // Once a fault has moved, it is not known any more when its request came.
  const auto has_moved = [&](const FaultSpec& fault) {
    const auto before = std::ranges::find(found.scenario.faults, fault.id, &FaultSpec::id);
    return before == found.scenario.faults.end() || before->at != fault.at;
  };
  if (shrunk && shrunk->scenario.retarget_from &&
      std::ranges::any_of(shrunk->scenario.faults, has_moved))
    shrunk->scenario.retarget_from = Duration{};

  const Scenario strict = forbidding_loss(found.scenario);
  if (shrunk || shrunk.error() != Errc::not_found || strict == found.scenario) return shrunk;
  return shrink(strict, found.seed, search);
}

// Shrinking also rounds times and changes the seed, which removes nothing.
bool has_removed_anything(const Failure& found, const Shrunk& shrunk) {
  const Scenario before = sample(found.scenario, found.seed).scenario;
  return shrunk.scenario.faults.size() < shrunk.faults_before ||
         shrunk.needs.size() < needs_of(before).size() ||
         shrunk.scenario.duration < before.duration;
}

std::string shrunk_origin(const Failure& found, const Shrunk& shrunk) {
  const std::string source = fmt::format("seed {} of {}", found.seed, found.scenario.name);
  // No step of a model is ever left out, so nothing shows that it is needed.
  const bool needs_all = shrunk.minimal && shrunk.rule != checkers::anomaly::model_violated;
  if (!has_removed_anything(found, shrunk))
    return fmt::format("From {}{}.", source, needs_all ? ", which needs all its parts" : "");
  std::vector<std::string> left;
  const auto add = [&](std::size_t now, std::size_t before, std::string_view what) {
    if (now < before) left.push_back(fmt::format("{} of {} {}", now, before, what));
  };
  add(shrunk.scenario.steps.size(), found.scenario.steps.size(), "steps");
  add(shrunk.scenario.faults.size(), shrunk.faults_before, "faults");
  return fmt::format("Shrunk from {}{}{}.", source,
                     left.empty() ? "" : ": " + listed(left) + " are left",
                     shrunk.minimal ? "" : "; `faultline shrink` may remove more");
}

// A search that had little time, and has neither removed nor proved anything, is of no use. Only a
// search can show that a seed is not deterministic.
bool is_worth_showing(const Failure& found, const Shrunk& shrunk, Extent extent) {
  return extent == Extent::to_the_end || shrunk.minimal ||
         shrunk.rule == failure::not_deterministic || has_removed_anything(found, shrunk);
}

Failure after_shrinking(const Failure& found, const Shrunk& shrunk) {
  const std::string origin = shrunk_origin(found, shrunk);
  return {.scenario = shrunk.scenario,
          .seed = shrunk.seed,
          .rule = shrunk.rule,
          .program = found.program,
          .settings = found.settings,
          .origin = found.origin.empty() ? origin : found.origin + " " + origin,
          .needs = shrunk.needs,
          .impact_as_found = found.impact_as_found.value_or(shrunk.impact_before),
          .matrix = found.matrix,
          .shrunk = shrunk};
}

struct Recorded {
  Scenario sampled;
  RunRecord record;
  Result<Signature> signature;
};

// Records the failing run. If nothing fails, a loss that the run tolerates takes the place of the
// failure, and the scenario then forbids data loss. That changes no event. So the run is made again
// only if the scenario had switched off the check that finds the loss.
Result<Recorded> record_failure(const Failure& failure, const RunRecord* known) {
  const auto record_of = [&](const Scenario& scenario, const RunRecord* given) -> Result<Recorded> {
    Scenario sampled = sample(scenario, failure.seed).scenario;
    RunRecord record = TRY(given != nullptr ? *given : record_run(sampled, failure.seed));
    Result<Signature> signature = signature_of(record.outcome, scenario.expect, failure.rule);
    return Recorded{std::move(sampled), std::move(record), std::move(signature)};
  };
  Recorded recorded = TRY(record_of(failure.scenario, known));
  const Scenario strict = forbidding_loss(failure.scenario);
  const RunOutcome& outcome = recorded.record.outcome;
  if (recorded.signature || !outcome.crash.empty() || strict == failure.scenario) return recorded;
  for (const Violation& loss : recorded.record.violations) {
    if (!outcome.failed.empty() || !(failure.rule.empty() || failure.rule == loss.rule)) continue;
    recorded.sampled = sample(strict, failure.seed).scenario;
    recorded.signature = Signature{loss.rule, outcome};
    return recorded;
  }
  if (known != nullptr && !outcome.impact.any()) return recorded;
  return record_of(strict, nullptr);
}

// Keeps the scenario and the seed of a report, and drops all that it says about its run.
void forget_run(Failure& failure) {
  if (failure.rule != failure::not_deterministic) failure.rule.clear();
  failure.explanation = {};
  failure.origin.clear();
  failure.needs.clear();
  failure.impact_as_found.reset();
  failure.build.clear();
}

}  // namespace

Result<Failure> investigate(Failure failure, const InvestigateOptions& options) {
  const auto started = std::chrono::steady_clock::now();
  TRY(failure.scenario.system->hosting().prepare(failure.scenario));
  Duration budget = options.budget;
  if (has_costly_runs(failure) && options.episode_runs_max == 0) budget = {};
  if (options.shrinking == Extent::to_the_end ||
      (options.shrinking == Extent::within_budget && budget > Duration{})) {
    const Result<Shrunk> shrunk = shrink_failure(failure, options);
    if (!shrunk && options.shrinking == Extent::to_the_end) return shrunk.error();
    if (!shrunk && options.must_fail && shrunk.error() != Errc::cancelled) return shrunk.error();
    if (shrunk && is_worth_showing(failure, *shrunk, options.shrinking))
      failure = after_shrinking(failure, *shrunk);
    if (options.shrinking == Extent::within_budget)
      budget = shrunk ? budget - (std::chrono::steady_clock::now() - started) : 0s;
  }

  // A report explains only its own run. After a fix, the same seed may fail in another way.
  if (!failure.hash.empty() && !failure.shrunk) {
    if (!failure.recorded_hash)
      failure.recorded_hash =
          TRY(record_run(sample(failure.scenario, failure.seed).scenario, failure.seed))
              .outcome.hash;
    if (failure.hash != fmt::format("0x{:016x}", *failure.recorded_hash)) forget_run(failure);
  }

  reports::Explanation& explanation = failure.explanation;
  bool explained =
      budget <= Duration{} && !explanation.chain.empty() && explanation.rule == failure.rule;
  // Experiments require a reproducible run.
  if (failure.shrunk && failure.rule == failure::not_deterministic) {
    explanation.rule = failure.rule;
    explanation.chain = {
        {reports::Cause::Kind::violation, {}, {}, {}, "two runs of one seed differ", failure.rule}};
    explained = true;
  }

  if (explained && options.out.empty()) return failure;
  const RunRecord* const known = failure.shrunk ? nullptr : options.record;
  const Recorded recorded = TRY(record_failure(failure, known));
  if (known == nullptr && recorded.record.outcome.crash.empty())
    failure.recorded_hash = recorded.record.outcome.hash;
  if (!explained && !recorded.signature && options.must_fail) return recorded.signature.error();
  if (!explained && recorded.signature) {
    explanation = explain(recorded.sampled, failure.seed, recorded.record, *recorded.signature,
                          budget, options, failure.shrunk && failure.shrunk->minimal);
    failure.rule = explanation.rule;
    options.on_chain(failure);
    const auto& leads = recorded.record.violation_of(failure.rule)->leads;
    if (!leads.empty() && options.takes_stack_trace)
      explainer_of(recorded.sampled)
          .add_code(leads, recorded.sampled, failure.seed, options.jobs, options.is_interrupted,
                    explanation);
    options.on_stack_trace(failure);
  }

  const bool improves_report = explanation.complete && failure.build == reports::assets::build;
  failure.written_to = options.out.empty() && improves_report ? failure.folder : options.out;
  if (failure.written_to.empty()) return failure;
  const std::optional<std::uint64_t> drawn_hash =
      TRY(write_artifact(failure.written_to, failure, recorded.record));
  if (known != nullptr && drawn_hash) failure.recorded_hash = drawn_hash;
  return failure;
}

}  // namespace faultline::harness
