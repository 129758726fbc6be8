#include "harness/why/experiments.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "harness/campaign/branching.h"
#include "harness/campaign/candidate_runs.h"
#include "harness/campaign/encoding.h"
#include "harness/run/run.h"
#include "harness/why/causal_chain.h"
#include "harness/why/curve.h"
#include "harness/why/parts.h"

namespace faultline::harness {
namespace {

using WallClock = std::chrono::steady_clock;

// Runs the experiments, and counts the runs that have the same impact as the original run.
class Experiments {
 public:
  Experiments(const Signature& signature, std::uint64_t seed, const InvestigateOptions& options)
      : signature_(signature), seed_(seed), options_(options) {}

  void begin_stage(std::string_view doing, WallClock::time_point deadline) {
    doing_ = doing;
    deadline_ = deadline;
  }

  std::vector<std::optional<bool>> branch(const harness::Scenario& scenario,
                                          const std::vector<harness::Branch>& branches) {
    std::vector<std::optional<bool>> failed(branches.size());
    const auto summarize = [](std::size_t, const harness::RunResult& result) {
      return encode(outcome_of(result));
    };
    if (!out_of_time())
      run_branches(scenario, seed_,
                   {.branches = branches, .jobs = options_.jobs, .summarize = summarize},
                   into(failed).of_pool());
    return failed;
  }

  /// Implements MeasureOdds. The new random streams start with the workload, so the set-up and the
  /// first leaders stay the same.
  std::optional<reports::Odds> odds(const Scenario& scenario, std::uint32_t first,
                                    std::uint32_t count) {
    if (out_of_time()) return std::nullopt;
    std::vector<Scenario> variants(count, scenario);
    std::vector<Candidate> candidates;
    for (Scenario& variant : variants) {
      if (const std::int64_t streams = first + std::ssize(candidates); streams > 0)
        variant.branches.push_back({.seed = streams});
      candidates.push_back({&variant, seed_});
    }

    std::vector<std::optional<bool>> failed(candidates.size());
    run_candidates(candidates, options_.jobs, outcome_of_run, into(failed));
    reports::Odds odds{.runs = count};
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
    const auto take = [this, &failed](std::size_t index, const RunOutcome& outcome) {
      ++runs_;
      failed[index] = signature_.same_impact(outcome);
    };
    return {.on_outcome = take,
            .on_tick = [this] { options_.on_progress(doing_, runs_); },
            .enough = [this] { return out_of_time(); }};
  }

  // These members never change.
  const Signature& signature_;
  const std::uint64_t seed_;
  const InvestigateOptions& options_;
  // These members change, and exist only in memory.
  std::string_view doing_;
  WallClock::time_point deadline_;
  std::uint64_t runs_ = 0;
  bool complete_ = true;
};

CurvePlan curve_plan(const harness::Scenario& sampled, const std::vector<reports::Cause>& chain,
                     std::uint32_t branches) {
  CurvePlan plan{.end = std::max(chain.back().at, Duration{}) + 1ns, .branches = branches};
  for (const reports::Cause& cause : chain) {
    if (cause.kind == reports::Cause::Kind::fault) plan.injection_times.push_back(cause.at);
  }
  // The time of a fault in an episode or a step counts from a moment that only the run knows.
  if (has_episodes(sampled) || !sampled.steps.empty()) plan.faults_until = plan.end;
  const Topology topology = topology_of(sampled);
  for (const harness::FaultSpec& fault : sampled.faults) {
    plan.faults_until = std::max(
        plan.faults_until, waits_for_target(topology, fault) ? sampled.duration : fault.at.low);
  }
  return plan;
}

// Removes the events of faults that the failure does not need. Such a fault is still kept if it
// makes the failure at least twice as likely.
void forget_needless(std::vector<RunEvent>& events, const reports::Explanation& explanation) {
  const reports::Odds whole = explanation.whole;
  for (const reports::PartExperiment& part : explanation.parts) {
    if (part.fault_id.empty() || part.need != reports::PartExperiment::Need::needless) continue;
    if (2 * part.without.failed * whole.runs <= whole.failed * part.without.runs) continue;
    const std::vector subjects{fault_subject(part.fault_id)};
    std::erase_if(events, [&](const RunEvent& event) { return event.subjects == subjects; });
  }
}

}  // namespace

reports::Explanation explain(const Scenario& sampled, std::uint64_t seed, const RunRecord& record,
                             const Signature& signature, Duration budget,
                             const InvestigateOptions& options, bool is_minimal) {
  const WallClock::time_point started = WallClock::now();
  const Violation& violation = *record.violation_of(signature.rule);
  reports::Explanation explanation;
  explanation.rule = signature.rule;
  explanation.fix = violation.fix;
  explanation.groups = violation.groups;
  if (!violation.groups.empty()) explanation.history = violation.groups.front().history;
  explanation.sequences = violation.sequences;
  std::vector<Subject> needed;
  for (const FaultSpec& fault : sampled.faults) {
    if (is_minimal) needed.push_back(fault_subject(fault.id));
  }
  explanation.chain = causal_chain(record.events, violation, {}, needed);
  if (budget <= Duration{}) return explanation;
  // Any change of an outcome ends a model's finding, so each part would seem necessary.
  if (signature.rule == checkers::anomaly::model_violated) {
    explanation.complete = true;
    return explanation;
  }

  Experiments experiments(signature, seed, options);
  experiments.begin_stage("running branches", started + budget / 2);
  explanation.curve = measure_curve(
      curve_plan(sampled, explanation.chain, options.branches),
      [&](const std::vector<Branch>& branches) { return experiments.branch(sampled, branches); });
  // With only a few branches, a step in the curve may be random noise.
  if (experiments.complete()) explanation.decided = decision_in(explanation.curve);

  experiments.begin_stage("leaving out parts", started + budget);
  PartExperiments tried =
      try_parts(sampled, options.branches, std::bind_front(&Experiments::odds, &experiments));
  explanation.whole = tried.whole;
  explanation.parts = std::move(tried.parts);

  std::vector<RunEvent> events = record.events;
  if (experiments.complete()) forget_needless(events, explanation);
  for (const reports::PartExperiment& part : explanation.parts) {
    using enum reports::PartExperiment::Need;
    if (!part.fault_id.empty() && (part.need == necessary || part.need == either))
      needed.push_back(fault_subject(part.fault_id));
  }
  explanation.chain = causal_chain(events, violation, explanation.decided, needed);
  explanation.runs = experiments.runs();
  explanation.complete = experiments.complete();
  return explanation;
}

}  // namespace faultline::harness
