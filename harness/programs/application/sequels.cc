#include "harness/programs/application/sequels.h"

#include <algorithm>

#include "harness/programs/application/plan/explorer.h"

namespace faultline::harness {
namespace {

/// Adds a run in which an instance joins during the first restore after a fault, and one in which
/// the restoring instance leaves.
void add_changes_in_restore(std::vector<PlannedRun>& runs, const PlannedRun& parent,
                            const AppRunResult& result, const FaultPlan& plan) {
  std::int64_t first_fault = INT64_MAX;
  for (const auto& [id, at] : result.injected) first_fault = std::min(first_fault, at);

  const Behaviour* restore = nullptr;
  for (const Behaviour& one : result.behaviours) {
    if (one.is_restore && one.at > first_fault && (restore == nullptr || one.at < restore->at))
      restore = &one;
  }
  if (restore == nullptr) return;

  for (const FaultCategory category : {FaultCategory::change, FaultCategory::sigterm}) {
    if (auto run = with_fault_at(*restore, category, parent, Duration(first_fault), plan))
      runs.push_back(*std::move(run));
  }
}

std::vector<PlannedRun> sequels_of(const PlannedRun& planned, const AppRunResult& result,
                                   const FaultPlan& plan) {
  std::vector<PlannedRun> sequels;
  if (result.has_failed() || result.diverges || has_missed(planned, result)) return sequels;
  for (const Behaviour& commit : result.premature_commits) {
    const std::optional<PlannedRun> with_kill = with_kill_after(commit, planned);
    if (with_kill && planned.follows_up && plan.has_kind(FaultCategory::kill))
      sequels.push_back(*with_kill);
  }
  if (planned.disturbs_restore) add_changes_in_restore(sequels, planned, result, plan);
  if (planned.extension && was_held_up(planned, result, *planned.extension))
    sequels.push_back(planned.prolonged());
  return sequels;
}

}  // namespace

bool has_missed(const PlannedRun& planned, const AppRunResult& run) {
  const bool has_all_faults =
      run.injected.size() >= planned.faults.size() && (!run.injected.empty() || !planned.category);
  return !has_all_faults && !run.has_failed() && run.outcome != AppOutcome::inconclusive;
}

bool was_held_up(const PlannedRun& planned, const AppRunResult& run, const Extension& extension) {
  if (planned.faults.size() != 1 || run.injected.size() != 1) return false;
  const Duration end = Duration(run.injected.begin()->second) + length_of(planned.faults.front());
  const bool has_given_up = Duration(run.first_exit) < end || run.counts.dead_letters > 0;
  return Duration(run.longest_hold) >= extension.after_hold &&
         !(extension.needs_retries && has_given_up);
}

std::vector<PlannedRun> with_sequels(const PlannedRun& planned,
                                     std::span<const AppRunResult> results, const FaultPlan& plan) {
  std::vector<PlannedRun> runs{planned};
  for (std::size_t index = 0; index < results.size(); ++index)
    std::ranges::move(sequels_of(runs.at(index), results[index], plan), std::back_inserter(runs));
  return runs;
}

}  // namespace faultline::harness
