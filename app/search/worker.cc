#include "app/search/worker.h"

#include <algorithm>

#include "app/check/catch_up.h"
#include "app/explain/rules.h"
#include "app/search/sequels.h"
#include "base/check.h"
#include "harness/scenario/sampling.h"

namespace faultline::harness {
namespace {

using TurnEnd = TurnTrace::End;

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

/// Returns whether the program's start is worth a copy whose wall clock is stepped.
bool has_slow_start(const FaultSetting& setting) {
  // An interpreter with its client library makes some hundred calls, and Spring Boot 1,600.
  constexpr std::uint64_t calls_of_slow_start = 800;
  // A command that reads the output shares the program's clocks.
  return setting.baseline.start_calls >= calls_of_slow_start &&
         std::ranges::none_of(setting.program.outputs(), &IoChannel::is_command);
}

/// Returns `result` with the doubt that a failure leaves which only a shortcut has shown.
AppRunResult doubted(AppRunResult result, const AppRunResult& failed, std::string_view state) {
  result.outcome = AppOutcome::inconclusive;
  result.has_unconfirmed_failure = true;
  result.doubts.push_back("a failure " + std::string(state) + ": " +
                          failed.findings.front().text());
  return result;
}

/// A storm goes on after the program has stalled, so only its shrunk run shows why that was.
AppRunResult as_result_of_storm(AppRunResult result) {
  for (AppFinding& finding : result.findings) {
    if (finding.rule != program_rules::stalled || result.injected.size() <= telling_faults_max)
      continue;
    finding.cause = finding.mistake = finding.fix = "";
    std::ranges::fill(finding.groups, reports::CauseGroup());
    for (FailureId& id : finding.ids) id.mistake = id.history = "";
  }
  return result;
}

constexpr std::string_view not_confirmed = "was not confirmed before the search ended";
constexpr std::string_view not_recurring = "did not recur with exact timers and clocks";

class SearchWorker {
 public:
  SearchWorker(std::span<const PlannedRun> runs, const FaultPlan& plan,
               const WorkerOptions& options)
      : runs_(runs), plan_(plan), options_(options) {}

  void make(Batch batch) {
    while (batch.runs.size() > 1 && !is_stopped()) batch.runs = make_together(batch);
    if (batch.runs.size() == 1 && !is_stopped()) make_alone(batch.runs.front().number);
  }

 private:
  bool is_stopped() const { return has_bad_copy_ || (has_failed_ && options_.stops_at_failure); }

  Scenario with_shortcuts(Scenario scenario, bool may_share_restarts = true) const {
    for (const FaultSetting& setting : plan_.settings) {
      Program& program =
          *std::ranges::find(programs_of(scenario), setting.program.name, &Program::name);
      program.coalesce_timers = options_.coalesces_timers;
      program.share_restarts =
          options_.shares_restarts && may_share_restarts && has_slow_start(setting);
    }
    return scenario;
  }

  /// After a mere kill or stop, only the step of its clock may have made the program crash.
  bool may_blame_shared_restart(const PlannedRun& planned, const AppRunResult& result) const {
    return options_.shares_restarts && std::ranges::any_of(plan_.settings, has_slow_start) &&
           ends_process(planned) && std::ranges::count(result.warnings, Warning::crash) > 0;
  }

  // --- one planned run ---

  AppRunResult run_once(const Scenario& scenario, std::uint64_t seed, std::uint64_t number,
                        bool checks_repetition = false) const {
    AppRunResult result = options_.run(scenario, seed, number).whole;
    // The replays for its report check a failure.
    if (checks_repetition && !result.has_failed() && !result.diverges_from_copy)
      options_.repeat(scenario, seed, number, result);

    // The program has waited for the healing only if it also waits for a later one.
    if (result.has_stalled_until_healing && result.findings.size() == 1) {
      const Scenario later = with_later_healing(scenario);
      AppRunResult control = options_.run(later, seed, number).whole;
      if (control.has_failed()) return result;
      if (checks_repetition && !control.diverges_from_copy)
        options_.repeat(later, seed, number, control);
      return control;
    }
    return result;
  }

  /// `earlier` has the results of which `planned` is a sequel.
  AppRunResult result_of(const PlannedRun& planned, std::uint64_t number,
                         std::vector<AppRunResult> earlier) const {
    AppRunResult result = confirmed_result_of(planned, number, earlier);
    if (!result.has_failed() || result.diverges_from_copy || !options_.known.needs_triage())
      return result;

    // Ctrl-C may end the triage, and must not lose the failure.
    if (options_.known.may_accept(result)) {
      send_unconfirmed(number, result, std::move(earlier));
    } else {
      for (AppFinding& finding : earlier.emplace_back(result).findings) finding.ids.clear();
      options_.send({.number = number, .results = std::move(earlier), .is_final = false});
    }
    return triaged(std::move(result), plan_.scenario(planned), planned.seed,
                   planned.category == FaultCategory::storm);
  }

  AppRunResult triaged(AppRunResult failed, const Scenario& planned, std::uint64_t seed,
                       bool is_storm = false) const {
    const SearchRunner* replays = options_.replays;
    if (replays == nullptr) return triage(std::move(failed), planned, options_.known, {});

    const Scenario scenario = sample(planned, seed).scenario;
    const auto run = [&](const Scenario& part) -> std::optional<AppRunResult> {
      if (programs_of(part) != programs_of(scenario) && !replays->baseline(part, {}))
        return std::nullopt;
      AppRunResult result = replays->run(part, seed, {}, {}).whole;
      if (is_storm) result = as_result_of_storm(std::move(result));
      if (!result.has_stalled_until_healing || result.findings.size() > 1) return result;
      const AppRunResult control = replays->run(with_later_healing(part), seed, {}, {}).whole;
      return control.has_failed() ? result : control;
    };
    return triage(std::move(failed), scenario, options_.known,
                  {run, [&](const Scenario& part) { return replays->threads(part, seed); }});
  }

  AppRunResult confirmed_result_of(const PlannedRun& planned, std::uint64_t number,
                                   std::vector<AppRunResult> earlier) const {
    const Scenario scenario = plan_.scenario(planned);
    if (planned.is_exact) {
      AppRunResult result = run_once(scenario, planned.seed, number, planned.checks_repetition);
      if (planned.category == FaultCategory::storm) return as_result_of_storm(std::move(result));
      return result;
    }

    // The single kills show a program that depends on the time of its own start.
    AppRunResult quick = run_once(with_shortcuts(scenario, planned.category != FaultCategory::kill),
                                  planned.seed, number);
    const bool needs_exact = quick.has_failed() || quick.needs_option ||
                             has_timed_sequel(planned, quick) ||
                             may_blame_shared_restart(planned, quick);
    if (!quick.took_shortcut || quick.diverges_from_copy || !needs_exact) return quick;

    if (quick.has_failed()) send_unconfirmed(number, quick, std::move(earlier));
    const AppRunResult exact = run_once(scenario, planned.seed, number);
    return quick.has_failed() && !exact.has_failed() ? doubted(exact, quick, not_recurring) : exact;
  }

  void send_unconfirmed(std::uint64_t number, const AppRunResult& failed,
                        std::vector<AppRunResult> earlier = {}) const {
    earlier.push_back(doubted({}, failed, not_confirmed));
    earlier.back().findings = failed.findings;
    options_.send({.number = number, .results = std::move(earlier), .is_final = false});
  }

  void send_final(std::uint64_t number, const std::vector<AppRunResult>& results) {
    has_failed_ = has_failed_ || results.back().ends_search();
    has_bad_copy_ = has_bad_copy_ || results.back().diverges_from_copy;
    options_.send({.number = number, .results = results});
  }

  /// Makes the sequels of `first`, and sends all results. Returns them too.
  std::vector<AppRunResult> finish(std::uint64_t number, AppRunResult first) {
    std::vector<AppRunResult> results{std::move(first)};
    while (!results.back().ends_search() && !results.back().diverges_from_copy) {
      const std::vector<PlannedRun> all = with_sequels(runs_[number], results, plan_);
      if (all.size() == results.size()) break;
      results.push_back(result_of(all[results.size()], number, results));
    }

    ENSURE(!results.back().has_failed() || !results.back().took_shortcut ||
           results.back().diverges_from_copy);
    send_final(number, results);
    return results;
  }

  std::vector<AppRunResult> make_alone(std::uint64_t number, std::string_view because = "",
                                       bool is_exact = false) {
    PlannedRun planned = runs_[number];
    planned.is_exact = planned.is_exact || is_exact;
    AppRunResult result = result_of(planned, number, {});
    result.alone_because = because;
    return finish(number, std::move(result));
  }

  // --- a batch ---

  bool has_failing_warning(const AppRunResult& result) const {
    return std::ranges::any_of(result.warnings, [this](Warning warning) {
      return is_failure(plan_.sole_setting().program, warning);
    });
  }

  /// Returns the runs that are left for another batch. They are fewer than before.
  std::vector<BatchedRun> make_together(const Batch& batch) {
    CheckedRun run = options_.run(with_shortcuts(scenario_of_batch(batch, plan_)), batch.seed,
                                  batch.runs.front().number);
    if (run.whole.diverges_from_copy) {
      finish(batch.runs.front().number, run.whole);
      return {};
    }

    Batch begun{{}, batch.seed};
    std::vector<BatchedRun> left;
    for (const BatchedRun& one : batch.runs)
      (std::cmp_less(one.turn, run.turns.size()) ? begun.runs : left).push_back(one);
    if (begun.runs.empty()) {
      make_without_turns(batch, run.whole);
      return {};
    }

    // A disturbance has kept the warning of an earlier turn from failing the batch.
    const BatchedRun last = begun.runs.back();
    const auto has_warning = [this](const TurnResult& one) {
      return has_failing_warning(one.result);
    };
    if (!run.whole.has_failed() && run.turns.back().end == TurnEnd::disturbed &&
        std::any_of(run.turns.begin(), run.turns.end() - 1, has_warning)) {
      make_alone(last.number, "its batch had a finding");
      return {batch.runs.begin(), batch.runs.end() - 1};
    }

    if (!run.whole.has_failed()) add_verdict(run, run.turns[static_cast<std::size_t>(last.turn)]);
    const std::vector<BatchedRun> open = run.whole.has_failed() ? confirm(begun, run) : begun.runs;
    std::vector<BatchedRun> again;
    for (const BatchedRun& one : open) {
      if (!is_stopped() && !take_turn(one, run, one == last)) again.push_back(one);
    }

    again.insert(again.end(), left.begin(), left.end());
    ENSURE(again.size() < batch.runs.size());
    return again;
  }

  // A server that does not start again, for example, leaves no turn to look at.
  void make_without_turns(const Batch& batch, const AppRunResult& whole) {
    std::vector<AppRunResult> results;
    bool has_recurred = false;
    for (const BatchedRun& one : batch.runs) {
      if (!is_stopped()) results = make_alone(one.number, "its batch had no verdict");
      has_recurred = has_recurred || std::ranges::any_of(results, &AppRunResult::shows_failure);
    }
    if (!whole.has_failed() || has_recurred || has_failed_ || has_bad_copy_) return;
    results.back() = doubted(results.back(), whole, "came in a batch, and with no fault alone");
    options_.send({.number = batch.runs.back().number, .results = results});
  }

  /// What the run shows only at its end belongs to its last fault.
  static void add_verdict(const CheckedRun& run, TurnResult& last) {
    const AppRunResult& whole = run.whole;
    AppRunResult& result = last.result;
    for (const Warning warning : whole.warnings) {
      const auto has_it = [&](const TurnResult& one) {
        return std::ranges::count(one.result.warnings, warning) > 0;
      };
      if (std::ranges::none_of(run.turns, has_it)) result.warnings.push_back(warning);
    }
    if (last.end == TurnEnd::disturbed) result.warnings = whole.warnings;
    result.outcome = whole.outcome;
    result.doubts = whole.doubts;
    result.needs_option = whole.needs_option;
    result.is_partial = whole.is_partial;
    result.excuses = whole.excuses;
    result.starts = whole.starts;
  }

  /// Returns false if the run needs another batch.
  bool take_turn(const BatchedRun& one, const CheckedRun& run, bool is_last) {
    const PlannedRun& planned = runs_[one.number];
    const TurnResult& turn = run.turns[static_cast<std::size_t>(one.turn)];
    AppRunResult result = turn.result;
    result.has_settled = planned.settles && !turn.is_cut_off && !run.whole.has_failed() &&
                         run.whole.has_settled && run.whole.outcome == AppOutcome::held;

    std::string_view because;
    if (planned.settles && !result.has_settled) because = "its batch could hide a late duplicate";
    if (!because.empty() && !is_last && turn.end == TurnEnd::caught_up) return false;

    const bool has_finding = has_failing_warning(result) || result.needs_option ||
                             may_blame_shared_restart(planned, result);
    if (has_finding) because = "its turn had a finding";
    if (has_timed_sequel(planned, result)) because = "a further fault needs its exact times";
    if (turn.end == TurnEnd::missed || has_missed(planned, result))
      because = "it did not hit in its batch";
    if (planned.target && !planned.cell && turn.hit &&
        (turn.hit->server != planned.target->server || turn.hit->path != planned.target->path))
      because = "it hit another request in its batch";
    if (turn.end == TurnEnd::disturbed && run.whole.has_failed()) because = "its batch failed";
    if (turn.end == TurnEnd::behind) because = "the program did not catch up in its batch";

    if (because.empty()) {
      finish(one.number, std::move(result));
    } else {
      make_alone(one.number, because, has_finding || has_timed_sequel(planned, result));
    }
    return true;
  }

  /// Returns the runs whose turn may have caused the failure of their batch, most likely first.
  std::vector<BatchedRun> suspects_in(const Batch& batch, const CheckedRun& run) const {
    std::vector<BatchedRun> suspects;
    std::ranges::copy_if(batch.runs, std::back_inserter(suspects), [&](const BatchedRun& one) {
      const TurnResult& turn = run.turns[static_cast<std::size_t>(one.turn)];
      return turn.end == TurnEnd::behind || turn.end == TurnEnd::disturbed ||
             has_failing_warning(turn.result);
    });
    return suspects.empty() ? batch.runs : suspects;
  }

  /// Looks for a run without shortcuts that fails as the batch did. Returns: the runs of the batch
  /// that have no result yet.
  std::vector<BatchedRun> confirm(const Batch& batch, const CheckedRun& run) {
    std::vector<BatchedRun> open = batch.runs;
    std::vector<AppRunResult> results;
    std::uint64_t blamed = 0;
    AppRunResult unexplained = run.whole;
    for (const BatchedRun& suspect : suspects_in(batch, run)) {
      blamed = suspect.number;
      send_unconfirmed(blamed, run.whole);
      results = make_alone(blamed, "its batch failed", /*is_exact=*/true);
      std::erase(open, suspect);
      if (results.back().ends_search() || has_bad_copy_) return open;
      unexplained = options_.known.without_failures_of(results, unexplained);
    }
    if (!unexplained.has_failed()) return open;

    if (std::ranges::none_of(results, &AppRunResult::has_failed))
      send_unconfirmed(blamed, run.whole);
    AppRunResult together = options_.run(scenario_of_batch(batch, plan_), batch.seed, blamed).whole;
    for (const BatchedRun& one : batch.runs) together.failing_batch.push_back(one.number);
    if (!together.has_failed()) {
      results.back() = doubted(results.back(), unexplained, not_recurring);
    } else if (options_.known.needs_triage()) {
      add_triaged(results.back(), triaged(together, scenario_of_batch(batch, plan_), batch.seed));
    } else {
      results = {together};
    }
    send_final(blamed, results);
    return open;
  }

  // These members never change.
  const std::span<const PlannedRun> runs_;
  const FaultPlan& plan_;
  const WorkerOptions& options_;

  // These members change, and exist only in memory.
  bool has_failed_ = false;
  bool has_bad_copy_ = false;
};

}  // namespace

Scenario scenario_of_batch(const Batch& batch, const FaultPlan& plan) {
  Scenario scenario = scenario_of(batch, plan);
  const FaultSetting& setting = plan.sole_setting();
  scenario.duration = std::chrono::ceil<std::chrono::seconds>(
      scenario.duration + longest_time_of_turns(setting.expectation, batch.runs.back().turn + 1));
  return scenario;
}

void make_runs(Batch batch, std::span<const PlannedRun> runs, const FaultPlan& plan,
               const WorkerOptions& options) {
  SearchWorker(runs, plan, options).make(std::move(batch));
}

}  // namespace faultline::harness
