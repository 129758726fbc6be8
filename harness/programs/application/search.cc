#include "harness/programs/application/search.h"

#include <algorithm>
#include <chrono>

#include "harness/campaign/worker_pool.h"
#include "harness/programs/application/deployment.h"
#include "harness/programs/application/explain/rules.h"
#include "harness/programs/application/prepare.h"
#include "sim/process/copies.h"

namespace faultline::harness {
namespace {

using Severity = RunResult::Outcome;

constexpr Duration default_budget = 1min;
// After a failure, the required runs continue for this fraction of the budget, so that the table
// shows which other fault kinds pass.
constexpr double share_after_failure = 0.25;

/// Returns whether the run passed without injecting all its faults. This happens if the program
/// never sends the request that triggers a fault.
bool has_missed(const PlannedRun& planned, const AppRunResult& run) {
  const bool has_all_faults =
      run.injected.size() >= planned.faults.size() && (!run.injected.empty() || !planned.category);
  return !has_all_faults && !run.has_failed() && run.outcome != AppOutcome::inconclusive;
}

void add_run(KindResult& kind, const AppRunResult& run) {
  ++kind.runs;
  for (const Warning warning : run.warnings) ++kind.warnings[warning];
  if (run.has_failed()) {
    if (kind.failures++ == 0) kind.example = run;
    return;
  }

  if (run.outcome == AppOutcome::inconclusive) ++kind.inconclusive;
  for (const auto count :
       {&RecordCounts::duplicated, &RecordCounts::dead_letters, &RecordCounts::failed_requests})
    kind.most.*count = std::max(kind.most.*count, run.counts.*count);
}

int rank_of(const AppRunResult& run) {
  if (run.severity == Severity::safety) return run.counts.lost > 0 ? 3 : 2;
  return run.severity == Severity::liveness ? 1 : 0;
}

// A loss ranks above any other failure. If two failures are equally severe, the failure with fewer
// faults is preferred, because it is easier to read.
bool is_worse(const AppRunResult& run, const AppRunResult& than) {
  if (rank_of(run) != rank_of(than)) return rank_of(run) > rank_of(than);
  return run.injected.size() < than.injected.size();
}

/// Returns how many runs of the plan contain `runs_with_faults`. The plan also has runs without
/// faults, which repeat what a baseline has shown.
std::uint64_t runs_needed_for(std::uint64_t runs_with_faults, const FaultPlan& plan) {
  std::uint64_t needed = std::min<std::uint64_t>(runs_with_faults, UINT64_MAX / 2);
  for (std::uint64_t number = 0; number < needed && number < plan.runs.size(); ++number) {
    if (!plan.runs[number].category) ++needed;
  }
  return needed;
}

/// Returns the scenario with its killed servers down for so much longer that no timer of the
/// program can fire at the healing of both.
Scenario with_later_healing(Scenario scenario) {
  constexpr Duration delay = 2 * (healing_delay + recovery_time);
  scenario.duration += delay;
  for (FaultSpec& fault : scenario.faults) {
    if (!fault.restart_after) continue;
    fault.restart_after->low += delay;
    fault.restart_after->high += delay;
  }
  return scenario;
}

class AppSearcher {
 public:
  AppSearcher(const FaultPlan& plan, const AppSearchOptions& options)
      : options_(options),
        plan_(plan),
        budget_seconds_(
            std::chrono::duration<double>(options.budget.value_or(default_budget)).count()),
        wanted_(runs_needed_for(options.runs, plan)) {}

  void run() {
    const PoolEvents events{
        .on_result = [this](std::uint64_t number,
                            const std::string& text) { take(number, decode_app_run_result(text)); },
        .on_crash =
            [this](std::uint64_t number, const std::string& how) {
              take(number, {.outcome = AppOutcome::inconclusive,
                            .severity = Severity::internal,
                            .findings = {{"crash", "the process of the run was " + how}}});
            },
        .on_tick = [this] { show_progress(); },
        .enough =
            [this] {
              return options_.is_interrupted() || has_bad_copy() || has_all_before(wanted_) ||
                     is_out_of_time();
            }};
    run_in_workers(
        {0, wanted_ - 1}, options_.in_real_time ? 1 : options_.jobs,
        [this](std::uint64_t number) { return work(number); }, events);
  }

  bool has_bad_copy() const { return has_bad_copy_; }

  AppSearch sum_up(std::span<const FaultCategory> categories) const {
    AppSearch search{.interrupted = options_.is_interrupted()};
    std::map<FaultCategory, KindResult> rows = empty_rows(categories);
    for (const auto& [number, run] : results_) {
      if (number >= wanted_) break;
      const PlannedRun planned = plan_.run(number);
      KindResult& kind = planned.category ? rows.at(*planned.category) : search.baseline;
      if (planned.category) ++search.runs;
      if (planned.category && number < plan_.required) ++kind.required_made;
      if (number == 0 && !options_.in_real_time) search.is_deterministic = !run.diverges;
      if (run.diverges) search.difference = run.difference;
      if (run.was_preempted) ++search.preempted_runs;
      search.starts.add(run.starts);
      for (const auto& [message, is_met] : run.assertions)
        search.assertions[message] = search.assertions[message] || is_met;

      if (has_missed(planned, run)) {
        if (number < plan_.required) ++kind.missed;
        kind.has_missed_settling = kind.has_missed_settling || planned.settles;
        continue;
      }
      add_run(kind, run);
      if (run.has_settled) ++search.settled_runs;
      if (!run.has_failed()) {
        for (const std::string& doubt : run.doubts) ++search.doubts[doubt];
        search.needs_option = search.needs_option || run.needs_option;
      } else if (!search.worst || is_worse(run, search.worst->result)) {
        search.worst = {plan_.scenario(run.is_prolonged ? planned.prolonged() : planned),
                        plan_.seed(number), run};
      }
    }

    for (auto& [category, row] : rows) {
      search.required += row.required;
      search.required_left += row.required - row.required_made;
      search.kinds.push_back(std::move(row));
    }
    search.is_out_of_budget = !has_all_before(std::min<std::uint64_t>(plan_.required, wanted_));
    return search;
  }

 private:
  std::map<FaultCategory, KindResult> empty_rows(std::span<const FaultCategory> categories) const {
    std::map<FaultCategory, KindResult> rows;
    for (const CategoryInfo& kind : fault_categories()) {
      const auto count_in = [&](std::span<const PlannedRun> runs) {
        return static_cast<std::uint64_t>(
            std::ranges::count(runs, kind.category, &PlannedRun::category));
      };
      const bool is_chosen = std::ranges::count(categories, kind.category) > 0;
      const bool is_planned = kind.category == FaultCategory::random || count_in(plan_.runs) > 0;
      if (is_chosen || (kind.is_combination() && is_planned))
        rows[kind.category] = {std::string(kind.name), std::string(kind.what), is_chosen,
                               is_planned, count_in(std::span(plan_.runs).first(plan_.required))};
    }
    return rows;
  }

  /// This function runs in a worker process.
  std::string work(std::uint64_t number) const {
    const KeptFiles kept{options_.kept.paths,
                         options_.kept.folder + "/run-" + std::to_string(number)};
    PlannedRun planned = plan_.run(number);
    const auto run = [&] {
      return run_and_check(plan_.scenario(planned), plan_.seed(number), kept);
    };
    AppRunResult result = run();
    result.diverges_from_copy = sim::process::has_any_copy_failed();
    if (number == 0 && !options_.in_real_time && !result.diverges_from_copy) {
      const bool had_copies = sim::process::use_copies(false);
      const std::uint64_t cold = run().hash;
      result.diverges_from_copy =
          cold != result.hash && result.starts.copied > 0 && run().hash == cold;
      result.diverges = cold != result.hash;
      if (result.diverges && !result.diverges_from_copy && !result.was_preempted)
        result.difference = first_difference_of(plan_.scenario(planned), plan_.seed(number));
      sim::process::use_copies(had_copies);
    }

    const bool is_open = !result.has_failed() && !result.diverges && !result.diverges_from_copy;
    if (is_open && planned.extension &&
        Duration(result.longest_hold) >= planned.extension->after_hold) {
      planned = planned.prolonged();
      result = run();
      result.is_prolonged = true;
    }

    // The program has waited for the healing only if it also waits for a later one.
    if (result.has_stalled_until_healing && result.findings.size() == 1 && !result.diverges) {
      AppRunResult control =
          run_and_check(with_later_healing(plan_.scenario(planned)), plan_.seed(number));
      if (!control.has_failed()) result = std::move(control);
    }
    return encode(result);
  }

  // Records a run's result. After a failure, runs with higher numbers are ignored unless they are
  // required. This makes the result independent of which worker finishes first.
  void take(std::uint64_t number, AppRunResult result) {
    has_bad_copy_ = has_bad_copy_ || result.diverges_from_copy;
    if (result.has_failed()) {
      if (failures_++ == 0) failed_after_seconds_ = seconds();
      wanted_ = std::min(
          wanted_, std::max<std::uint64_t>(number + 1, options_.in_real_time ? 0 : plan_.required));
    }
    results_.emplace(number, std::move(result));
  }

  double seconds() const { return options_.seconds() - started_; }

  std::uint64_t finished_runs_below(std::uint64_t number) const {
    return static_cast<std::uint64_t>(
        std::distance(results_.begin(), results_.lower_bound(number)));
  }
  bool has_all_before(std::uint64_t number) const { return finished_runs_below(number) == number; }

  /// Returns the number of runs that must finish even if they exceed the time budget.
  std::uint64_t required() const {
    return options_.budget || failures_ > 0 ? 0 : std::min<std::uint64_t>(plan_.required, wanted_);
  }

  double seconds_allowed() const {
    return failures_ == 0 ? budget_seconds_
                          : std::min(budget_seconds_,
                                     failed_after_seconds_ + budget_seconds_ * share_after_failure);
  }

  bool is_out_of_time() const {
    return !results_.empty() && has_all_before(required()) && seconds() >= seconds_allowed();
  }

  void show_progress() {
    if (results_.empty()) return options_.on_progress(0, 0, 0);
    const double seconds_per_run = seconds() / static_cast<double>(results_.size());
    const auto seconds_for = [&](std::uint64_t end) {
      return seconds_per_run * static_cast<double>(end - finished_runs_below(end));
    };
    const double left = std::max(seconds_for(required()),
                                 std::min(seconds_allowed() - seconds(), seconds_for(wanted_)));
    options_.on_progress(results_.size(), failures_, left);
  }

  const AppSearchOptions& options_;
  const FaultPlan& plan_;
  const double budget_seconds_;
  const double started_ = options_.seconds();

  std::map<std::uint64_t, AppRunResult> results_;  // The key is the number of the run.
  std::uint64_t wanted_;  // Only the runs with a lower number than this are needed.
  std::uint64_t failures_ = 0;
  double failed_after_seconds_ = 0;
  bool has_bad_copy_ = false;
};

/// A program must not be blamed for its copy, so the failure that is reported is repeated cold.
bool is_caused_by_copy(const AppSearch& search) {
  if (!search.worst || search.interrupted || search.worst->result.starts.copied == 0) return false;
  sim::process::use_copies(false);
  const AppRunResult cold = run_and_check(search.worst->scenario, search.worst->seed);
  sim::process::use_copies(true);
  return cold.hash != search.worst->result.hash && search.is_deterministic != false &&
         !cold.was_preempted;
}

/// Orders the findings as the concluded run does, which also has those about the brokers.
std::vector<AppFinding> findings_of(const RunResult& run, const AppRunResult& own) {
  std::vector<AppFinding> findings;
  for (const checkers::Finding& finding : run.findings) {
    const auto typed = std::ranges::find(own.findings, finding.anomaly, &AppFinding::rule);
    if (typed != own.findings.end()) {
      findings.push_back(*typed);
    } else if (finding.anomaly != program_rules::not_run) {
      findings.push_back({finding.anomaly, to_text(finding.sentence)});
    }
  }
  return findings;
}

}  // namespace

AppRunResult run_and_check(const Scenario& scenario, std::uint64_t seed, const KeptFiles& kept) {
  const SampledScenario sampled = sample(scenario, seed);
  RunSetting setting = prepare_applications(sampled.scenario)->setting();
  setting.kept = kept;
  AppRunResult result;
  sim::process::take_start_counts();
  std::map<std::string, Duration> injected;
  const sim::World* world = nullptr;
  RunOptions options{.on_built = [&](sim::World& built, Deployment&) { world = &built; }};
  options.on_injection = [&](const FaultSpec& fault, const std::string&) {
    injected.emplace(fault.id, world->now() - Time{});
  };
  const RunResult run =
      run_applications(sampled, setting, options, [&](Run& ended, const RunEnd& end) {
        result = report_run(ended, end);
        for (const TracedApp& one : end.applications)
          result.was_preempted = result.was_preempted || one.trace.was_preempted;
      });

  // A dependency that does not start again is no finding about the application.
  result.findings = findings_of(run, result);
  if (!result.findings.empty()) result.severity = run.outcome;
  result.hash = run.hash;
  result.starts = sim::process::take_start_counts();
  for (const auto& [id, at] : injected) result.injected[id] = (at - run.set_up_time).count();
  return result;
}

AppSearch search_app(const FaultPlan& plan, std::span<const FaultCategory> categories,
                     const AppSearchOptions& options) {
  AppSearcher searcher(plan, options);
  searcher.run();
  AppSearch search = searcher.sum_up(categories);
  if (!searcher.has_bad_copy() && !is_caused_by_copy(search)) return search;

  sim::process::use_copies(false);
  search = search_app(plan, categories, options);
  search.has_bad_copy = true;
  return search;
}

}  // namespace faultline::harness
