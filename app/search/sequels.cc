#include "app/search/sequels.h"

#include <algorithm>

#include "base/check.h"

namespace faultline::harness {
namespace {

/// Adds a run in which an instance joins during the first restore after the parent's first fault,
/// and one in which the restoring instance leaves.
void add_changes_in_restore(std::vector<PlannedRun>& runs, const PlannedRun& parent,
                            const AppRunResult& result, const FaultPlan& plan) {
  const FaultSpec& first = parent.faults.front();
  std::int64_t injected = INT64_MAX;
  for (const auto& [id, at] : result.injected) injected = std::min(injected, at);

  for (const auto& [application, at] : result.last_restores) {
    // The request of the first fault decides only which forms there are.
    const Behaviour restore{.probe = first.when, .application = application, .at = at};
    for (const FaultCategory category : {FaultCategory::change, FaultCategory::sigterm}) {
      std::optional<PlannedRun> run =
          with_fault_at(restore, category, parent, Duration(injected), plan);
      if (!run || at <= injected) continue;
      FaultSpec& further = run->faults.back();
      const Duration armed = std::chrono::ceil<std::chrono::microseconds>(Duration(injected));
      run->wait += further.at.low - armed;
      further.at = {armed, armed};
      further.when = restore_probe.name;
      runs.push_back(*std::move(run));
    }
  }
}

std::vector<PlannedRun> sequels_of(const PlannedRun& planned, const AppRunResult& result,
                                   const FaultPlan& plan) {
  std::vector<PlannedRun> sequels;
  const bool has_failed_early =
      result.shows_failure() && result.injected.size() < planned.faults.size();
  if (result.ends_search() || has_failed_early || result.diverges || result.diverges_from_copy ||
      has_missed(planned, result))
    return sequels;
  ENSURE(!result.took_shortcut || !has_timed_sequel(planned, result));

  if (planned.then) {
    if (auto run = with_learned_fault(planned, lesson_of(result), plan)) sequels.push_back(*run);
  }
  for (const Behaviour& commit : result.premature_commits) {
    const std::optional<PlannedRun> with_kill = with_kill_after(commit, planned);
    if (with_kill && planned.follows_up && plan.has_kind(FaultCategory::kill))
      sequels.push_back(*with_kill);
  }
  if (planned.disturbs_restore) add_changes_in_restore(sequels, planned, result, plan);
  if (planned.extension && was_held_up(planned, result, *planned.extension)) {
    sequels.push_back(planned.prolonged());
    sequels.back().checks_repetition = sequels.back().is_exact = false;
    sequels.back().follows_up = planned.follows_up && result.premature_commits.empty();
  }
  return sequels;
}

}  // namespace

bool has_missed(const PlannedRun& planned, const AppRunResult& run) {
  // Many faults of a storm wait for a request that only some recoveries have.
  const std::size_t needed = planned.category == FaultCategory::storm ? 1 : planned.faults.size();
  const bool has_all_faults =
      run.injected.size() >= needed && (!run.injected.empty() || !planned.category);
  return !has_all_faults && !run.shows_failure() && run.outcome != AppOutcome::inconclusive;
}

bool was_held_up(const PlannedRun& planned, const AppRunResult& run, const Extension& extension) {
  if (planned.faults.size() != 1 || run.injected.size() != 1) return false;
  const Duration end = Duration(run.injected.begin()->second) + length_of(planned.faults.front());
  const bool has_given_up = Duration(run.first_exit) < end || run.counts.dead_letters > 0;
  return Duration(run.longest_hold) >= extension.after_hold &&
         !(extension.needs_retries && has_given_up);
}

bool has_timed_sequel(const PlannedRun& planned, const AppRunResult& run) {
  // A kill follows only a commit that comes while the faults last.
  const Duration end = lesson_of(run).last_fault + planned.duration();
  const bool has_early_commit = std::ranges::any_of(
      run.premature_commits, [&](const Behaviour& commit) { return Duration(commit.at) < end; });
  return planned.then || (planned.follows_up && has_early_commit) ||
         (planned.disturbs_restore && !run.last_restores.empty());
}

RunLesson lesson_of(const AppRunResult& run) {
  std::int64_t last_fault = 0;
  for (const auto& [id, at] : run.injected) last_fault = std::max(last_fault, at);
  return {run.behaviours, run.premature_commits, Duration(last_fault), !run.took_shortcut};
}

std::vector<PlannedRun> with_sequels(const PlannedRun& planned,
                                     std::span<const AppRunResult> results, const FaultPlan& plan) {
  std::vector<PlannedRun> runs{planned};
  for (std::size_t index = 0; index < results.size(); ++index)
    std::ranges::move(sequels_of(runs.at(index), results[index], plan), std::back_inserter(runs));
  return runs;
}

}  // namespace faultline::harness
