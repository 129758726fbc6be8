// A new run keeps the pace of its parent's input, so it is identical to its parent until the
// targeted request. Workers are forked anew for each wave, and lose the copies of restarts that
// they have made.
#include "app/plan/explorer.h"

#include <algorithm>
#include <numeric>

#include "app/plan/broker_faults.h"
#include "app/plan/storms.h"
#include "base/random.h"
#include "harness/faults/topology.h"

namespace faultline::harness {
namespace {

constexpr std::uint64_t turns_per_storm = 5;
constexpr std::uint64_t turns_per_rare_run = 16;  // One of them may cost as much as all others.
constexpr std::size_t faults_max = 4;
constexpr std::size_t learned_max = 20'000;
// The required runs use the seeds below this one.
constexpr std::uint64_t first_free_seed = 10;
// A further fault must not be triggered by the same message as the one before it.
constexpr Duration after_message = 20us;
// What follows the end of the parent's faults may come this much later in a longer run.
constexpr Duration recovery_margin = 15s;
constexpr Duration costly_duration = 2min;
constexpr Duration broker_away_time = 20s;

/// A further fault, and the side of the request at which it shows the most.
struct FurtherFault {
  FaultCategory category;
  std::optional<bool> is_after;
};

constexpr FurtherFault further_faults[] = {
    {FaultCategory::move, false},         {FaultCategory::kill, true},
    {FaultCategory::sigterm, false},      {FaultCategory::lost_response, true},
    {FaultCategory::late_response, true}, {FaultCategory::error_response, std::nullopt},
    {FaultCategory::broker_down, false},  {FaultCategory::change, true}};

/// Returns the run without its sequels, and with the times that its scenario gives.
PlannedRun as_parent(PlannedRun run, std::optional<LearnedFault> then = {}) {
  run.settles = run.follows_up = run.disturbs_restore = run.checks_repetition = false;
  run.extension.reset();
  run.then = std::move(then);
  run.is_exact = true;
  return run;
}

/// The run is identical to its parent until the target, or until the parent's faults end.
PlannedRun with_further_fault(FaultSpec fault, const Behaviour& target, const PlannedRun& parent,
                              Duration last_fault) {
  const Duration at(target.at);
  const Duration earliest = std::max(Duration(target.previous), last_fault) + after_message;
  const bool is_exact = at < parent.duration();
  const Duration armed = std::chrono::floor<std::chrono::microseconds>(
      is_exact ? std::midpoint(std::min(earliest, at).count(), at.count()) * 1ns
               : std::min(earliest, parent.duration()));
  fault.at = {armed, armed};

  PlannedRun run = as_parent(parent);
  run.category = FaultCategory::pairs;
  run.cell.reset();
  run.input_until = parent.input_until.value_or(parent.duration());
  run.wait = std::max(parent.wait, at - armed + (is_exact ? Duration{} : recovery_margin));
  run.faults.push_back(std::move(fault));
  return run;
}

Moment moment_of(const Behaviour& target) {
  const RequestKind* kind = kind_with_probe(target.probe);
  return {kind, kind->after.name == target.probe, target.server};
}

}  // namespace

std::optional<PlannedRun> with_kill_after(const Behaviour& commit, const PlannedRun& parent) {
  if (Duration(commit.at) >= parent.duration()) return std::nullopt;
  FaultSpec kill;
  kill.kind = FaultKind::kill;
  kill.node = actor;
  kill.when = commit.probe;
  kill.restart_after = {{1s, 1s}};
  return with_further_fault(std::move(kill), commit, parent, {});
}

std::optional<PlannedRun> with_fault_at(const Behaviour& target, FaultCategory category,
                                        const PlannedRun& parent, Duration not_before,
                                        const FaultPlan& plan) {
  if (!plan.has_kind(category)) return std::nullopt;
  const FaultSetting& setting = plan.setting_of(target.application);
  const std::vector<FaultForm> forms = forms_of(category, moment_of(target), setting);
  if (forms.empty()) return std::nullopt;

  // A crash, unlike a clean stop, leaves the request in flight without a response.
  FaultSpec fault = forms.front().front();
  if (category == FaultCategory::broker_down)
    fault.restart_after = {{broker_away_time, broker_away_time}};
  return with_further_fault(std::move(fault), target, parent, not_before);
}

std::optional<PlannedRun> with_learned_fault(const PlannedRun& parent, const RunLesson& lesson,
                                             const FaultPlan& plan) {
  const auto is_it = [&](const Behaviour& one) {
    return one.name == parent.then->behaviour && Duration(one.at) > lesson.last_fault;
  };
  if (const auto commit = std::ranges::find_if(lesson.premature_commits, is_it);
      commit != lesson.premature_commits.end())
    return with_kill_after(*commit, parent);

  const auto target = std::ranges::find_if(lesson.behaviours, is_it);
  if (target == lesson.behaviours.end()) return std::nullopt;
  return with_fault_at(*target, parent.then->category, parent, lesson.last_fault, plan);
}

Explorer::Explorer(const FaultPlan& plan) : plan_(plan), next_planned_(plan.required + plan.rare) {
  for (const FaultSetting& setting : plan.settings) {
    for (const Behaviour& usual : behaviours_in(setting.baseline, setting.program.name))
      seen_.insert(usual.name);
  }
  targeted_ = seen_;
}

bool Explorer::learn(const PlannedRun& run, const RunLesson& lesson) {
  const std::size_t known = seen_.size();
  for (const Behaviour& one : lesson.behaviours) seen_.insert(one.name);

  const bool can_be_parent = run.category != FaultCategory::storm && !run.faults.empty() &&
                             run.faults.size() < faults_max &&
                             std::ranges::all_of(run.faults, suits_combinations);
  if (!can_be_parent) return seen_.size() > known;
  if (run.then)
    repeated_.push_back({as_parent(run),
                         {lesson.behaviours.begin(), lesson.behaviours.end()},
                         {lesson.premature_commits.begin(), lesson.premature_commits.end()},
                         lesson.last_fault});

  for (const Behaviour& one : lesson.behaviours) {
    if (Duration(one.at) > lesson.last_fault && targeted_.insert(one.name).second)
      add_runs_at(one, run, lesson);
  }
  for (const Behaviour& commit : lesson.premature_commits) {
    const std::optional<PlannedRun> with_kill =
        lesson.is_exact ? with_kill_after(commit, run)
                        : as_parent(run, LearnedFault{commit.name, FaultCategory::kill});
    const std::string name = commit.name + " " + std::string(info_of(run.faults.back().kind).name);
    if (with_kill && plan_.has_kind(FaultCategory::kill) &&
        Duration(commit.at) > lesson.last_fault && targeted_.insert(name).second && !run.follows_up)
      learned_.emplace(Priority(-1, turn_, 0), *with_kill);
  }
  while (learned_.size() > learned_max) learned_.erase(std::prev(learned_.end()));
  return seen_.size() > known;
}

void Explorer::add_runs_at(const Behaviour& target, const PlannedRun& parent,
                           const RunLesson& lesson) {
  const bool is_after = moment_of(target).is_after;
  for (const auto& [category, side] : further_faults) {
    if (side.value_or(is_after) != is_after) continue;
    if (auto run = with_fault_at(target, category, parent, lesson.last_fault, plan_))
      learned_.emplace(Priority(rank_of(target, parent), turn_,
                                hash_text(target.name, static_cast<std::uint64_t>(category))),
                       lesson.is_exact ? *std::move(run)
                                       : as_parent(parent, LearnedFault{target.name, category}));
  }
}

// A request that the baseline never sends runs the least tested code.
int Explorer::rank_of(const Behaviour& target, const PlannedRun& parent) const {
  int rank = target.is_recovery ? 1 : 2;
  if (!plan_.setting_of(target.application)
           .baseline.moments.contains({target.probe, target.server}))
    rank = 0;
  if (parent.duration() > costly_duration) ++rank;
  if (parent.category == FaultCategory::pairs) rank += 2;
  return rank;
}

PlannedRun Explorer::next() {
  if (turn_ % turns_per_rare_run == turns_per_rare_run - 1 && rare_made_ < plan_.rare) {
    ++turn_;
    return plan_.runs[plan_.required + rare_made_++];
  }

  const std::uint64_t turn = turn_++ % turns_per_storm;
  if (plan_.runs.empty() || (turn == turns_per_storm - 1 && plan_.storms > 0)) return next_storm();
  std::optional<PlannedRun> learned = turn % 2 == 0 ? std::nullopt : next_learned();
  return learned ? *std::move(learned) : next_planned();
}

PlannedRun Explorer::next_storm() { return storm_of(plan_, provoked_, storms_++); }

std::optional<PlannedRun> Explorer::next_learned() {
  while (!learned_.empty()) {
    PlannedRun run = std::move(learned_.extract(learned_.begin()).mapped());
    const auto known =
        run.then ? std::ranges::find(repeated_, as_parent(run), &ExactRun::run) : repeated_.end();
    if (known == repeated_.end()) return run;
    if (auto further = with_learned_fault(
            run, {known->behaviours, known->premature_commits, known->last_fault}, plan_))
      return further;
  }
  return std::nullopt;
}

// In the first round, only every third run has another seed, because the baseline's times are exact
// only under its own.
PlannedRun Explorer::next_planned() {
  const std::size_t index = next_planned_++;
  PlannedRun run = plan_.runs[index % plan_.runs.size()];
  if (index < plan_.runs.size() && index % 3 != 2) return run;
  if (!run.category && plan_.storms > 0) return next_storm();

  if (index >= plan_.runs.size()) run.extension.reset();
  run.settles = run.disturbs_restore = false;
  return run.with_seed(new_seed());
}

std::uint64_t Explorer::new_seed() {
  return first_free_seed + seeds_++ * plan_.shard.count + plan_.shard.index;
}

std::size_t Explorer::runs_left() const {
  return learned_.size() + plan_.rare - rare_made_ + plan_.runs.size() -
         std::min(next_planned_, plan_.runs.size());
}

}  // namespace faultline::harness
