#include "app/search/failures.h"

#include <algorithm>

#include "app/explain/rules.h"
#include "app/search/triage.h"

namespace faultline::harness {
namespace {

int rank_of(const AppRunResult& run) {
  if (run.severity == RunResult::Outcome::safety)
    return std::ranges::count(run.findings, program_rules::lost, &AppFinding::rule) > 0 ? 3 : 2;
  return run.severity == RunResult::Outcome::liveness ? 1 : 0;
}

/// A report explains all causes of its finding, so a run with only one is the better example.
bool is_better_example(const AppRunResult& run, const AppRunResult& than) {
  const auto cost = [](const AppRunResult& one) {
    return std::tuple(-rank_of(one), one.injected.size() > telling_faults_max,
                      one.findings.front().groups.size(), one.injected.size());
  };
  return cost(run) < cost(than);
}

}  // namespace

bool is_worse(const AppRunResult& run, const AppRunResult& than) {
  if (rank_of(run) != rank_of(than)) return rank_of(run) > rank_of(than);
  return run.injected.size() < than.injected.size();
}

bool is_worth_shrinking(const AppRunResult& failed, bool shares_its_rule) {
  if (failed.injected.size() <= 1) return false;
  // The triage has reduced such a run already, and has kept all that identifies its failure.
  if (shares_its_rule) return is_storm(failed) && failed.dropped_faults.empty();

  const auto has_fix = [](const reports::CauseGroup& group) { return !group.fix.empty(); };
  const std::span groups(failed.findings.front().groups);
  const bool has_further_mistake =
      !groups.empty() && std::ranges::any_of(groups.subspan(1), has_fix);
  return failed.injected.size() > telling_faults_max || !has_further_mistake;
}

void add_failures_of(const FailedRun& run, std::uint64_t runs_so_far,
                     std::vector<DistinctFailure>& failures) {
  const auto rule_of_example = [](const DistinctFailure& one) {
    return one.example.result.findings.front().rule;
  };
  // Without an id, as when Ctrl-C has ended its triage, only its rule can make a failure new.
  const std::vector<FailureId> ids = run.result.failure_ids();
  if (ids.empty() &&
      std::ranges::count(failures, run.result.findings.front().rule, rule_of_example) == 0)
    failures.push_back({run, {}, runs_so_far, {run.number}});

  for (const FailureId& id : ids) {
    FailedRun example = run;
    example.result = with_failures(run.result, std::bind_front(is_same_failure, id));
    auto known = std::ranges::find_if(failures, [&](const DistinctFailure& one) {
      return one.ids.empty() ? rule_of_example(one) == id.rule
                             : is_same_failure(one.ids.front(), id);
    });
    if (known == failures.end())
      known = failures.insert(known, DistinctFailure{example, {}, runs_so_far});
    if (known->ids.empty() || is_better_example(example.result, known->example.result))
      known->example = std::move(example);
    add_failure_id(known->ids, id);
    known->runs.insert(run.number);
  }

  const auto worst = std::ranges::max_element(
      failures, {}, [](const DistinctFailure& one) { return rank_of(one.example.result); });
  std::rotate(failures.begin(), worst, worst + 1);
}

}  // namespace faultline::harness
