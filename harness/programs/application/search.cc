#include "harness/programs/application/search.h"

#include <algorithm>
#include <chrono>

#include "harness/campaign/worker_pool.h"
#include "harness/programs/application/check/holds.h"
#include "harness/programs/application/deployment.h"
#include "harness/programs/application/explain/rules.h"
#include "harness/programs/application/plan/explorer.h"
#include "harness/programs/application/prepare.h"
#include "harness/programs/application/sequels.h"
#include "sim/process/copies.h"

namespace faultline::harness {
namespace {

using Severity = RunResult::Outcome;

constexpr Duration default_budget = 1min;
// After a failure, the required runs continue for this fraction of the budget, so that the table
// shows which other fault kinds pass.
constexpr double share_after_failure = 0.25;
// The runs after the required ones are chosen in waves, each from the results of the earlier ones.
// The sizes do not depend on the number of workers, so the runs do not either.
constexpr std::uint64_t first_wave = 32;
constexpr std::uint64_t largest_wave = 128;

void raise(RecordCounts& most, const RecordCounts& counts) {
  for (const auto count :
       {&RecordCounts::duplicated, &RecordCounts::dead_letters, &RecordCounts::failed_requests})
    most.*count = std::max(most.*count, counts.*count);
}

void add_run(KindResult& kind, const AppRunResult& run) {
  ++kind.runs;
  for (const Warning warning : run.warnings) ++kind.warnings[warning];
  if (run.has_failed()) {
    if (kind.failures++ == 0) kind.example = run;
    return;
  }

  if (run.outcome == AppOutcome::inconclusive) ++kind.inconclusive;
  raise(kind.most, run.counts);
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
  for (std::uint64_t number = 0; number <= needed && number < plan.runs.size(); ++number) {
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
        runs_(plan.runs.begin(), plan.runs.begin() + static_cast<std::ptrdiff_t>(plan.required)),
        wanted_(plan.is_empty() ? 0 : runs_needed_for(options.runs, plan)) {}

  void run() {
    std::uint64_t first = 0;
    for (std::uint64_t wave = first_wave; !is_over(); wave = std::min(2 * wave, largest_wave)) {
      const std::uint64_t end = std::min<std::uint64_t>(runs_.size(), wanted_);
      if (first < end) run_wave({first, end - 1});
      learn_from(std::exchange(first, end));
      while (!is_over() && runs_.size() < std::min(end + wave, wanted_))
        runs_.push_back(explorer_.next());
    }
  }

  bool has_bad_copy() const { return has_bad_copy_; }

  AppSearch sum_up() const {
    AppSearch search{.interrupted = options_.is_interrupted()};
    std::map<FaultCategory, KindResult> rows = empty_rows();
    search.rare_left = plan_.rare;
    const auto rare = std::span(plan_.runs).subspan(plan_.required, plan_.rare);
    for (const auto& [number, results] : results_) {
      if (number >= wanted_) break;
      const PlannedRun& planned = runs_[number];
      const AppRunResult& run = results.front();
      KindResult& kind = planned.category ? rows.at(*planned.category) : search.baseline;
      if (planned.category) ++search.runs;
      if (planned.category && number < plan_.required) ++kind.required_made;
      if (number >= plan_.required && search.rare_left > 0 &&
          std::ranges::count(rare, planned.faults, &PlannedRun::faults) > 0)
        --search.rare_left;
      if (number == 0 && !options_.in_real_time) search.is_deterministic = !run.diverges;
      if (run.diverges) search.difference = run.difference;
      if (with_news_.contains(number)) search.last_new_run = search.runs;
      if (has_missed(planned, run)) {
        if (number < plan_.required) ++kind.missed;
        kind.has_missed_settling = kind.has_missed_settling || planned.settles;
      }
      add_results(search, rows, planned, results);
    }

    for (auto& [category, row] : rows) {
      search.required += row.required;
      search.required_left += row.required - row.required_made;
      search.kinds.push_back(std::move(row));
    }
    search.behaviours = explorer_.behaviours();
    search.runs_left = explorer_.runs_left() + runs_.size() - results_.size();
    search.is_cut_short = !has_all_before(plan_.required);
    return search;
  }

 private:
  bool is_over() const {
    return options_.is_interrupted() || has_bad_copy() || has_all_before(wanted_) ||
           is_out_of_time();
  }

  void run_wave(SeedRange numbers) {
    const PoolEvents events{
        .on_result = [this](
                         std::uint64_t number,
                         const std::string& text) { take(number, decode_app_run_results(text)); },
        .on_crash =
            [this](std::uint64_t number, const std::string& how) {
              take(number, {{.outcome = AppOutcome::inconclusive,
                             .severity = Severity::internal,
                             .findings = {{"crash", "the process of the run was " + how}}}});
            },
        .on_tick = [this] { show_progress(); },
        .enough = [this] { return is_over(); }};
    const bool has_started = run_in_workers(
        numbers, options_.in_real_time ? 1 : options_.jobs,
        [this](std::uint64_t number) { return work(number); }, events);
    if (!has_started) events.on_crash(numbers.first, "not started");
  }

  void learn_from(std::uint64_t first) {
    for (auto entry = results_.lower_bound(first); entry != results_.end(); ++entry) {
      AppRunResult& run = entry->second.front();
      std::int64_t last_fault = 0;
      for (const auto& [id, at] : run.injected) last_fault = std::max(last_fault, at);
      if (!has_missed(runs_[entry->first], run) &&
          explorer_.learn(runs_[entry->first],
                          {run.behaviours, run.premature_commits, Duration(last_fault)}))
        with_news_.insert(entry->first);
      for (AppRunResult& one : entry->second) one.behaviours = {};
    }
  }

  /// A run with a longer fault replaces the earlier result, except for its warnings. One with a
  /// further fault is a pair.
  void add_results(AppSearch& search, std::map<FaultCategory, KindResult>& rows,
                   const PlannedRun& planned, std::span<const AppRunResult> results) const {
    const std::vector<PlannedRun> runs = with_sequels(planned, results, plan_);
    bool is_replaced = false;
    for (std::size_t index = results.size(); index-- > 0;) {
      const PlannedRun& made = runs[index];
      const AppRunResult& run = results[index];
      search.starts.add(run.starts);
      if (made.category != planned.category) ++search.runs;
      KindResult& kind = made.category ? rows.at(*made.category) : search.baseline;
      if (made.category != planned.category || !std::exchange(is_replaced, true)) {
        add_result(search, kind, made, run);
      } else {
        for (const Warning warning : run.warnings) kind.warnings.try_emplace(warning, 1);
      }
    }
  }

  void add_result(AppSearch& search, KindResult& kind, const PlannedRun& planned,
                  const AppRunResult& run) const {
    if (run.was_preempted) ++search.preempted_runs;
    for (const auto& [message, is_met] : run.assertions)
      search.assertions[message] = search.assertions[message] || is_met;
    if (has_missed(planned, run)) return;

    add_run(kind, run);
    if (run.has_settled) ++search.settled_runs;
    if (run.has_failed()) {
      if (!search.worst) search.first_failed_run = search.runs;
      if (!search.worst || is_worse(run, search.worst->result))
        search.worst = {plan_.scenario(planned), planned.seed, run};
      return;
    }

    for (const std::string& doubt : run.doubts) ++search.doubts[doubt];
    search.needs_option = search.needs_option || run.needs_option;
    if (run.is_partial) ++kind.partial;
    if (std::ranges::count(run.warnings, Warning::blocked) > 0 && !planned.faults.empty() &&
        planned.faults.front().kind == FaultKind::bad_record)
      search.blocking_records.insert(planned.faults.front().form);
    if (planned.duration() > longest_fault_time &&
        was_held_up(planned, run, {longest_fault_time * 3 / 4, {}, /*needs_retries=*/true}))
      search.has_outlasting_retries = true;
  }

  std::map<FaultCategory, KindResult> empty_rows() const {
    std::map<FaultCategory, KindResult> rows;
    for (const CategoryInfo& kind : fault_categories()) {
      const auto count_in = [&](std::span<const PlannedRun> runs) {
        return static_cast<std::uint64_t>(
            std::ranges::count(runs, kind.category, &PlannedRun::category));
      };
      // A shard has only some runs of a kind, so only the merged result can miss one.
      const bool is_shard = plan_.shard.count > 1;
      const bool is_planned = kind.is_combination() || is_shard || count_in(plan_.runs) > 0;
      if (plan_.has_kind(kind.category) || kind.is_combination())
        rows[kind.category] = {std::string(kind.name),
                               std::string(kind.what),
                               std::string(kind.group),
                               plan_.has_kind(kind.category) && !is_shard,
                               is_planned,
                               count_in(std::span(plan_.runs).first(plan_.required))};
    }
    return rows;
  }

  /// This function runs in a worker process.
  std::string work(std::uint64_t number) const {
    std::vector<AppRunResult> results{
        make(runs_[number], number, /*checks_repetition=*/number == 0)};
    while (!results.back().has_failed() && !results.back().diverges_from_copy) {
      const std::vector<PlannedRun> runs = with_sequels(runs_[number], results, plan_);
      if (runs.size() == results.size()) break;
      results.push_back(make(runs[results.size()], number, false));
    }
    return encode(results);
  }

  AppRunResult make(const PlannedRun& planned, std::uint64_t number, bool checks_repetition) const {
    const KeptFiles kept{options_.kept.paths,
                         options_.kept.folder + "/run-" + std::to_string(number)};
    const Scenario scenario = plan_.scenario(planned);
    const auto run = [&] { return run_and_check(scenario, planned.seed, kept); };
    AppRunResult result = run();
    result.diverges_from_copy = sim::process::has_any_copy_failed();
    if (checks_repetition && !options_.in_real_time && !result.diverges_from_copy) {
      const bool had_copies = sim::process::use_copies(false);
      const std::uint64_t cold = run().hash;
      result.diverges_from_copy =
          cold != result.hash && result.starts.copied > 0 && run().hash == cold;
      result.diverges = cold != result.hash;
      if (result.diverges && !result.diverges_from_copy && !result.was_preempted)
        result.difference = first_difference_of(scenario, planned.seed);
      sim::process::use_copies(had_copies);
    }

    // The program has waited for the healing only if it also waits for a later one.
    if (result.has_stalled_until_healing && result.findings.size() == 1 && !result.diverges) {
      AppRunResult control = run_and_check(with_later_healing(scenario), planned.seed);
      if (!control.has_failed()) result = std::move(control);
    }
    return result;
  }

  // Records a run's results. After a failure, runs with higher numbers are ignored unless they are
  // required. This makes the result independent of which worker finishes first.
  void take(std::uint64_t number, std::vector<AppRunResult> results) {
    has_bad_copy_ = has_bad_copy_ || results.back().diverges_from_copy;
    if (results.back().has_failed()) {
      if (failures_++ == 0) failed_after_seconds_ = seconds();
      wanted_ = std::min(
          wanted_, std::max<std::uint64_t>(number + 1, options_.in_real_time ? 0 : plan_.required));
    }
    results_.emplace(number, std::move(results));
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

  Explorer explorer_{plan_};
  std::vector<PlannedRun> runs_;  // The index is the number of the run.
  /// The result of each run, and then those of its sequels. The key is the number of the run.
  std::map<std::uint64_t, std::vector<AppRunResult>> results_;
  std::set<std::uint64_t> with_news_;  // The runs that have shown a new behaviour.
  std::uint64_t wanted_;               // Only the runs with a lower number than this are needed.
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

/// Adds what the search learns from one application.
void add_lessons(AppRunResult& result, const TracedApp& application) {
  const auto& [trace, expectation] = application;
  const std::string& name = expectation.program.name;
  std::ranges::move(behaviours_in(trace, name), std::back_inserter(result.behaviours));
  if (const InputCommit* commit = premature_commit(trace)) {
    const std::int64_t sent = (commit->sent - trace.began).count();
    result.premature_commits.push_back(
        {name + " premature commit", std::string(commit->kind->after.name), "", name, sent, sent});
  }

  result.longest_hold = std::max(result.longest_hold, longest_hold(trace).count());
  for (const ProgramStart& start : trace.starts) {
    if (start.ended)
      result.first_exit = std::min(result.first_exit, (*start.ended - trace.began).count());
  }
  if (trace.last_restore) result.last_restores[name] = (*trace.last_restore - trace.began).count();
  result.was_preempted = result.was_preempted || trace.was_preempted;
}

}  // namespace

void KindResult::add(const KindResult& other) {
  for (const auto count :
       {&KindResult::required, &KindResult::required_made, &KindResult::runs, &KindResult::failures,
        &KindResult::inconclusive, &KindResult::partial, &KindResult::missed})
    this->*count += other.*count;
  raise(most, other.most);
  for (const auto& [warning, count] : other.warnings) warnings[warning] += count;
}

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
        for (const TracedApp& one : end.applications) {
          add_lessons(result, one);
          for (const std::string& id : one.trace.idle_faults) injected.erase(id);
        }
      });

  // A dependency that does not start again is no finding about the application.
  result.findings = findings_of(run, result);
  if (!result.findings.empty()) result.severity = run.outcome;
  result.hash = run.hash;
  result.starts = sim::process::take_start_counts();
  for (const auto& [id, at] : injected) result.injected[id] = (at - run.set_up_time).count();
  return result;
}

AppSearch search_app(const FaultPlan& plan, const AppSearchOptions& options) {
  AppSearcher searcher(plan, options);
  searcher.run();
  AppSearch search = searcher.sum_up();
  if (!searcher.has_bad_copy() && !is_caused_by_copy(search)) return search;

  sim::process::use_copies(false);
  search = search_app(plan, options);
  search.has_bad_copy = true;
  return search;
}

}  // namespace faultline::harness
