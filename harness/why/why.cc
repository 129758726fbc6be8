#include "harness/why/why.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>
#include <vector>

#include "harness/campaign/branching.h"
#include "harness/campaign/candidate_runs.h"
#include "harness/faults/targets.h"
#include "harness/scenario/draw.h"
#include "harness/shrink/needs.h"
#include "harness/why/causal_chain.h"
#include "harness/why/curve.h"
#include "harness/why/parts.h"

namespace faultline::harness {
namespace {

using WallClock = std::chrono::steady_clock;

// Makes the runs of the experiments, and counts those that fail as the first one did.
class Experiments {
 public:
  Experiments(const Signature& signature, std::uint64_t seed, const WhyOptions& options)
      : signature_(signature), seed_(seed), options_(options) {}

  void turn_to(std::string_view doing, WallClock::time_point deadline) {
    doing_ = doing;
    deadline_ = deadline;
  }

  std::vector<std::optional<bool>> futures(const harness::Scenario& scenario, const std::vector<harness::Branch>& branches) {
    std::vector<std::optional<bool>> failed(branches.size());
    const auto answer = [](std::size_t, const harness::RunResult& result) { return to_lines(outcome_of(result)); };
    if (!out_of_time())
      run_branches(scenario, seed_, {.branches = branches, .jobs = options_.jobs, .answer = answer}, into(failed).of_pool());
    return failed;
  }

  /// The seed's own streams, then fresh ones from the start of the trial: the set-up, and so the first leaders, stay the same.
  std::optional<reports::Odds> odds(const harness::Scenario& scenario) {
    if (out_of_time()) return std::nullopt;
    std::vector<harness::Scenario> variants(options_.futures, scenario);
    std::vector<Candidate> candidates;
    for (harness::Scenario& variant : variants) {
      if (!candidates.empty()) variant.branches.push_back({.seed = std::ssize(candidates)});
      candidates.push_back({&variant, seed_});
    }
    std::vector<std::optional<bool>> failed(candidates.size());
    run_candidates(candidates, options_.jobs, outcome_of_trial, into(failed));
    reports::Odds odds{.runs = options_.futures};
    for (const std::optional<bool> one : failed) {
      if (!one) return std::nullopt;
      if (*one) ++odds.failed;
    }
    return odds;
  }

  std::uint64_t runs() const { return runs_; }
  bool complete() const { return complete_; }

 private:
  bool out_of_time() {
    const bool over = WallClock::now() >= deadline_ || options_.stop();
    complete_ = complete_ && !over;
    return over;
  }

  OutcomeEvents into(std::vector<std::optional<bool>>& failed) {
    const auto take = [this, &failed](std::size_t place, const RunOutcome& outcome) {
      ++runs_;
      failed[place] = signature_.matches(outcome);
    };
    return {.on_outcome = take,
            .on_tick = [this] { options_.on_progress(doing_, runs_); },
            .enough = [this] { return out_of_time(); }};
  }

  // Constant after construction.
  const Signature& signature_;
  const std::uint64_t seed_;
  const WhyOptions& options_;
  // Volatile.
  std::string_view doing_;
  WallClock::time_point deadline_;
  std::uint64_t runs_ = 0;
  bool complete_ = true;
};

CurvePlan curve_plan(const harness::Scenario& drawn, const std::vector<reports::Cause>& chain, std::uint32_t futures) {
  CurvePlan plan{.end = std::max(chain.back().at, Duration{}) + 1ns, .futures = futures};
  for (const reports::Cause& cause : chain) {
    if (cause.kind == reports::Cause::Kind::fault) plan.strikes.push_back(cause.at);
  }
  for (const harness::FaultSpec& fault : drawn.faults) {
    plan.faults_until = std::max(plan.faults_until, harness::waits_for_target(fault) ? drawn.duration : fault.at.low);
  }
  return plan;
}

// A fault that makes the failure at least twice as likely stays in the chain, although a run can fail without it.
void forget_needless(RunRecord& record, const harness::Scenario& drawn, const reports::Explanation& explanation) {
  const std::vector<reports::PartTrial>& parts = explanation.parts;
  for (const harness::FaultSpec& fault : drawn.faults) {
    const auto part = std::ranges::find(parts, fault_text(fault), &reports::PartTrial::part);
    if (part == parts.end() || part->need != reports::PartTrial::Need::needless) continue;
    if (!explanation.curve.empty() && 2 * part->without.failed <= explanation.curve.front().as_planned.failed) continue;
    std::erase_if(record.facts,
                  [&](const harness::Fact& fact) { return fact.kind == harness::Fact::Kind::fault && fact.subject == fault.id; });
  }
}

}  // namespace

Result<reports::Explanation> explain(const harness::Scenario& scenario, std::uint64_t seed, const WhyOptions& options) {
  const WallClock::time_point started = WallClock::now();
  const harness::Scenario drawn = harness::draw(scenario, seed).scenario;
  RunRecord record = TRY(testimony_of(drawn, seed));
  const Signature signature = TRY(signature_of(record.outcome, scenario.expect, options.rule));
  const Violation& violation = *std::ranges::find(record.violations, signature.rule, &Violation::rule);

  reports::Explanation explanation;
  explanation.rule = signature.rule;
  Experiments experiments(signature, seed, options);
  experiments.turn_to("running other futures", started + options.budget * 2 / 3);
  explanation.curve =
      measure_curve(curve_plan(drawn, causal_chain(record, violation, std::nullopt), options.futures),
                    [&](const std::vector<harness::Branch>& branches) { return experiments.futures(drawn, branches); });
  // A step among a few futures may be chance.
  if (experiments.complete()) explanation.decided = decision_in(explanation.curve);
  experiments.turn_to("leaving out parts", started + options.budget);
  if (options.budget > Duration{})
    explanation.parts = try_parts(drawn, [&](const harness::Scenario& smaller) { return experiments.odds(smaller); });
  if (experiments.complete()) forget_needless(record, drawn, explanation);
  explanation.chain = causal_chain(record, violation, explanation.decided);
  explanation.runs = experiments.runs();
  explanation.complete = experiments.complete();
  return explanation;
}

Result<Diagnosis> diagnose(const harness::Scenario& scenario, std::uint64_t seed, const WhyOptions& options) {
  const WallClock::time_point started = WallClock::now();
  ShrinkOptions shrinking;
  shrinking.rule = options.rule;
  shrinking.max_tries = options.max_tries;
  shrinking.jobs = options.jobs;
  shrinking.on_progress = [&](const ShrinkProgress& progress) { options.on_progress("shrinking", progress.runs); };
  shrinking.stop = [&] { return WallClock::now() >= started + options.budget * 2 / 3 || options.stop(); };
  Diagnosis diagnosis;
  diagnosis.shrunk = TRY(shrink(scenario, seed, shrinking));
  WhyOptions rest = options;
  diagnosis.explanation.rule = rest.rule = diagnosis.shrunk.rule;
  if (rest.rule == failure::not_deterministic) {  // experiments rest on a run that can be repeated
    diagnosis.explanation.chain = {{reports::Cause::Kind::violation, {}, {}, {}, "two runs of one seed differ"}};
    return diagnosis;
  }
  rest.budget -= WallClock::now() - started;
  rest.on_progress = [&](std::string_view doing, std::uint64_t runs) {
    options.on_progress(doing, diagnosis.shrunk.runs + runs);
  };
  diagnosis.explanation = TRY(explain(diagnosis.shrunk.scenario, diagnosis.shrunk.seed, rest));
  return diagnosis;
}

}  // namespace faultline::harness
