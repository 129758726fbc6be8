// The baselines for irregular input and for turns run beside the first runs, which count only if
// the final plan has them too. The two hours of the first baseline do not, because a run with
// traced processes cannot be forked, so a worker would have to repeat that baseline.
#include "app/search/search.h"

#include <algorithm>
#include <chrono>

#include "app/model/applications.h"
#include "app/search/confirmation.h"
#include "app/search/coverage.h"
#include "app/search/sequels.h"
#include "app/search/worker.h"
#include "base/check.h"

namespace faultline::harness {
namespace {

// After a failure, the required runs continue for this fraction of a budget, so that the table
// shows which other fault kinds pass.
constexpr double share_after_failure = 0.25;
// The runs after the required ones are chosen in waves, each from the results of the earlier ones.
// The sizes do not depend on the number of workers, so the runs do not either.
constexpr std::uint64_t first_wave = 32;
constexpr std::uint64_t largest_wave = 128;
// Fewer runs would not pay for the baseline that batches need.
constexpr std::size_t batched_runs_min = 4;
constexpr std::int64_t learned_pairs_max = 5;
constexpr double status_seconds = 0.25;

/// In real time each run takes minutes.
bool ends_with_storms(const FaultPlan& plan, const AppSearchOptions& options) {
  return !options.in_real_time || plan.has_kind(FaultCategory::storm);
}

/// Returns the most runs that the search makes, apart from those at provoked requests.
std::uint64_t runs_wanted(const FaultPlan& plan, const AppSearchOptions& options) {
  if (plan.is_empty()) return 0;
  if (!options.runs && !options.budget)
    return plan.required + (ends_with_storms(plan, options) ? learned_pairs_max + plan.storms : 0);

  // The plan also has runs without faults, which repeat what a baseline has shown.
  std::uint64_t needed = std::min<std::uint64_t>(options.runs.value_or(UINT64_MAX), UINT64_MAX / 2);
  for (std::uint64_t number = 0; number <= needed && number < plan.runs.size(); ++number) {
    if (!plan.runs[number].category) ++needed;
  }
  return needed;
}

/// A warning that only runs with coalesced timers have shown, and those runs by their duration.
using UnconfirmedWarning = std::pair<Warning, std::multimap<Duration, PlannedRun>>;

class AppSearcher {
 public:
  AppSearcher(const FaultPlan& plan, const AppSearchOptions& options, const EarlyRuns& early,
              double started)
      : options_(options),
        runner_(options.runner),
        plan_(plan),
        early_(early),
        started_(started),
        wanted_(runs_wanted(plan, options)),
        runs_(plan.runs.begin(),
              plan.runs.begin() + static_cast<std::ptrdiff_t>(std::min(plan.required, wanted_))) {}

  void run() {
    const std::uint64_t leading = add_leading_jobs();
    // A failure of these runs is known sooner if the baseline for batches follows them.
    if (options_.jobs == 1 || early_.empty()) run_jobs();
    if (!is_over()) add_required_jobs(leading);
    if (options_.is_interrupted() && jobs_.size() == leading) add_early_jobs(leading);
    required_jobs_ = jobs_.size();
    run_jobs();
    if (!first_failed_job_) add_provoked_jobs();

    std::uint64_t learned = 0;
    bool has_storms = false;
    for (std::uint64_t wave = first_wave;; wave = std::min(2 * wave, largest_wave)) {
      run_jobs();
      learn_from(std::exchange(learned, runs_.size()));
      if (is_over() || first_failed_job_ || runs_.size() >= wanted_) return;
      if (!std::exchange(has_storms, true) && ends_with_storms(plan_, options_))
        add_pairs_and_storms();
      while (runs_.size() < std::min(learned + wave, wanted_)) add_run(explorer_.next());
    }
  }

  EarlyRuns run_beside(const std::function<void(const OnStatus&)>& baselines) {
    const std::uint64_t leading = add_leading_jobs();
    for (std::uint64_t number = leading; number < runs_.size(); ++number) {
      // A long run would keep the search from beginning.
      if (!is_batched(number) && !runs_[number].extension) add_job(number);
    }

    run_jobs([&](const std::function<void()>& poll) {
      const OnStatus on_status = [&](const std::string& status) {
        poll();
        show_progress("without faults, " + status);
      };
      is_in_baseline_ = true;
      baselines(on_status);
      if (!first_failed_job_ && !options_.is_interrupted())
        baseline_for(batched_from(leading), on_status);
      is_in_baseline_ = false;
    });

    EarlyRuns made;
    for (auto& [number, entry] : results_) {
      if (finished_.contains(entry.job) || entry.results.back().has_failed())
        made.emplace_back(runs_[number], std::move(entry.results));
    }
    return made;
  }

  /// Returns whether a warning is due to coalesced timers, as when the program has a watchdog. The
  /// runs that have shown it are repeated with exact timers until one shows it again.
  bool is_warned_by_coalescing() {
    if (!failed_.empty() || has_bad_copy_ || options_.is_interrupted()) return false;
    const std::vector<UnconfirmedWarning> open = unconfirmed_warnings();
    if (open.empty()) return false;

    const auto try_runs = [&](std::uint64_t index) -> std::string {
      for (const auto& [duration, planned] : open[index].second) {
        const AppRunResult run = runner_.run(plan_.scenario(planned), planned.seed, {}, {}).whole;
        if (run.has_failed()) break;
        if (std::ranges::count(run.warnings, open[index].first) > 0) return "confirmed";
      }
      return "";
    };
    std::size_t confirmed = 0;
    const auto take_answer = [&](std::uint64_t, const std::string& answer) {
      if (!answer.empty()) ++confirmed;
    };
    runner_.in_workers({0, open.size() - 1}, options_.jobs, try_runs,
                       {.on_result = take_answer,
                        .on_crash = [](std::uint64_t, const std::string&) {},
                        .on_tick = [this] { show_progress("confirming a warning"); },
                        .enough = options_.is_interrupted});
    return confirmed < open.size() && !options_.is_interrupted();
  }

  StopReason stop_reason() const {
    if (has_bad_copy_) return StopReason::bad_copy;
    if (options_.is_interrupted()) return StopReason::interrupted;
    if (first_failed_job_) return StopReason::failure;
    return has_jobs_left() || runs_.size() < wanted_ ? StopReason::budget : StopReason::plan_done;
  }

  AppSearch sum_up(StopReason stop) const {
    const bool lacks_controls =
        stop == StopReason::interrupted && !options_.has_controls && !options_.in_real_time;
    SearchSummary summary(plan_, required_);
    std::uint64_t last_new_run = 0;
    std::uint64_t required_made = 0;
    for (const auto& [number, entry] : results_) {
      if (!is_wanted(entry.job)) continue;
      summary.add(number, runs_[number],
                  lacks_controls ? doubting_changed_values(entry.results) : entry.results,
                  std::bind_front(&AppSearcher::failure_of, this, entry.job));
      if (with_news_.contains(number)) last_new_run = summary.runs();
      if (number < required_ && entry.is_final) ++required_made;
    }

    AppSearch search = std::move(summary).take();
    search.stop = stop;
    choose_failures(search, options_);
    ENSURE(search.stop != StopReason::failure || search.worst.has_value());
    ENSURE(required_made <= required_);
    search.is_cut_short = required_made < required_;
    search.matrix = coverage().matrix();
    search.last_new_run = last_new_run;
    search.behaviours = explorer_.behaviours();
    search.runs_left = explorer_.runs_left() + std::max(runs_.size(), required_) - results_.size();
    search.batching_obstacle = batching_obstacle_;
    return search;
  }

 private:
  struct Entry {
    std::size_t job = 0;
    std::vector<AppRunResult> results;  // The run's own, and then those of its sequels.
    bool is_final = true;
  };

  // --- the jobs ---

  // The report of a failure comes from an exact run, so this one shows whether such runs repeat.
  void mark_first_run() {
    runs_.front().is_exact = true;
    runs_.front().checks_repetition = !options_.in_real_time;
  }

  /// Adds the first run, and the kills that the plan has put before all others. Returns: how many.
  std::uint64_t add_leading_jobs() {
    if (!runs_.empty()) mark_first_run();
    std::uint64_t number = 0;
    for (; number < runs_.size(); ++number) {
      const PlannedRun& run = runs_[number];
      if (number > 0 && run.category && (run.target || run.category != FaultCategory::kill)) break;
      add_job(number);
    }
    return number;
  }

  bool is_batched(std::uint64_t number) const {
    return options_.batches_faults && takes_input_in_turns(plan_.fault_free()) &&
           suits_batch(runs_[number], plan_.sole_setting().baseline);
  }

  std::vector<std::uint64_t> batched_from(std::uint64_t first) const {
    std::vector<std::uint64_t> numbers;
    for (std::uint64_t number = first; number < runs_.size(); ++number) {
      if (is_batched(number)) numbers.push_back(number);
    }
    return numbers;
  }

  /// Returns the baseline for batches of these runs, or nullptr if they are made one by one.
  const AppTrace* baseline_for(std::span<const std::uint64_t> numbers, const OnStatus& on_status) {
    if (numbers.size() < batched_runs_min) return nullptr;
    const Result<const Baseline*> baseline =
        runner_.baseline(with_turns(plan_.fault_free()), on_status);
    if (!baseline) batching_obstacle_ = baseline.error().detail;
    return baseline ? &(*baseline)->trace : nullptr;
  }

  // The long jobs come first, so that no worker has one left when the others are done.
  void add_required_jobs(std::uint64_t first) {
    const std::vector<std::uint64_t> numbers = batched_from(first);
    const AppTrace* in_turns = baseline_for(
        numbers, [this](const std::string& status) { show_progress("without faults, " + status); });

    std::set<std::uint64_t> in_batches;
    if (in_turns != nullptr) {
      for (Batch& batch : plan_batches(plan_, numbers, *in_turns)) {
        for (const BatchedRun& run : batch.runs) in_batches.insert(run.number);
        jobs_.push_back(std::move(batch));
      }
    }
    for (std::uint64_t number = first; number < runs_.size(); ++number) {
      if (!in_batches.contains(number)) add_job(number);
    }
  }

  void add_run(PlannedRun run) {
    if (runs_.size() >= wanted_) return;
    runs_.push_back(std::move(run));
    if (runs_.size() == 1) mark_first_run();
    add_job(runs_.size() - 1);
  }

  /// A search without a budget ends with these runs. One with a budget goes on after them.
  void add_pairs_and_storms() {
    std::vector<MatrixRow> provoked = coverage().provoked_rows();
    // The learned pairs would go to the provoked requests first, which have theirs already.
    for (std::int64_t left = learned_pairs_max - std::ssize(provoked); left > 0; --left) {
      if (std::optional<PlannedRun> pair = explorer_.next_learned()) add_run(*std::move(pair));
    }
    explorer_.set_provoked(std::move(provoked));
    for (std::uint64_t left = plan_.storms; left > 0; --left) add_run(explorer_.next_storm());
    if (!options_.runs && !options_.budget) wanted_ = runs_.size();
  }

  void add_provoked_jobs() {
    if (runs_.size() < plan_.required) return;
    const std::vector<PlannedRun> provoked = coverage().provoked_runs();
    required_ += provoked.size();
    if (!options_.runs && !options_.budget) wanted_ += provoked.size();
    for (const PlannedRun& run : provoked) add_run(run);
    required_jobs_ = jobs_.size();
  }

  // An early run may have found a failure before the interrupt.
  void add_early_jobs(std::uint64_t first) {
    for (std::uint64_t number = first; number < runs_.size(); ++number) {
      if (std::ranges::count(early_, runs_[number], &EarlyRuns::value_type::first) > 0)
        add_job(number);
    }
  }

  void add_job(std::uint64_t number) {
    jobs_.push_back({{{number}}});
    const auto known = std::ranges::find(early_, runs_[number], &EarlyRuns::value_type::first);
    if (known == early_.end()) return;
    finished_.insert(jobs_.size() - 1);
    take(jobs_.size() - 1, {.number = number, .results = known->second});
  }

  /// After a failure, later jobs are ignored, so it does not matter which worker finishes first.
  bool is_wanted(std::size_t job) const {
    const bool fills_table = options_.budget && !options_.in_real_time && job < required_jobs_;
    return !first_failed_job_ || job <= *first_failed_job_ || fills_table;
  }

  bool has_jobs_left() const {
    for (std::size_t job = 0; job < jobs_.size(); ++job) {
      if (is_wanted(job) && !finished_.contains(job)) return true;
    }
    return false;
  }

  bool is_over() const {
    return options_.is_interrupted() || has_bad_copy_ || is_out_of_time() ||
           (!is_wanted(jobs_.size()) && !has_jobs_left());
  }

  void run_jobs(const decltype(PoolEvents::meanwhile)& meanwhile = {}) {
    std::vector<std::size_t> open;
    for (std::size_t job = 0; job < jobs_.size(); ++job) {
      if (is_wanted(job) && !finished_.contains(job)) open.push_back(job);
    }
    if (open.empty() || is_over()) return;

    const PoolEvents events{
        .on_result = [&](std::uint64_t index, const std::string&) { finish(open[index]); },
        .on_crash = [&](std::uint64_t index, const std::string& how) { crash(open[index], how); },
        .on_tick = [this] { show_progress(statuses_.empty() ? "" : statuses_.begin()->second); },
        .enough = [this] { return is_over() || !has_jobs_left(); },
        .on_message =
            [&](std::uint64_t index, const std::string& text) {
              take(open[index], decode_worker_message(text));
            },
        .meanwhile = meanwhile};
    const unsigned workers = options_.in_real_time ? 1 : options_.jobs - (meanwhile ? 1 : 0);
    const bool has_started = runner_.in_workers(
        {0, open.size() - 1}, workers, [&](std::uint64_t index) { return work(open[index]); },
        events);
    if (!has_started) crash(open.front(), "not started");

    checkpoint();
    if (!known_.keeps_going) return;
    for (const DistinctFailure& failure : sum_up(stop_reason()).failures) {
      for (const FailureId& id : failure.ids) add_failure_id(known_.found, id);
    }
  }

  /// This function runs in a worker process.
  std::string work(std::size_t job) const {
    const OnStatus on_status = [this, next = options_.seconds() +
                                             status_seconds](const std::string& status) mutable {
      if (options_.seconds() < next) return;
      next = options_.seconds() + status_seconds;
      runner_.tell_pool(encode(WorkerMessage{.status = status}));
    };
    const auto run = [&](const Scenario& scenario, std::uint64_t seed, std::uint64_t number) {
      return runner_.run(scenario, seed, kept_of(options_, number), on_status);
    };

    make_runs(jobs_[job], runs_, plan_,
              {.coalesces_timers = options_.coalesces_timers && !options_.in_real_time,
               .shares_restarts = options_.batches_faults && !options_.in_real_time,
               .stops_at_failure = !options_.budget,
               .run = run,
               .repeat =
                   [&](const Scenario& scenario, std::uint64_t seed, std::uint64_t number,
                       AppRunResult& result) {
                     runner_.repeat(scenario, seed, result, kept_of(options_, number), on_status);
                   },
               .send = [this](const WorkerMessage& message) { runner_.tell_pool(encode(message)); },
               .known = known_,
               .replays = options_.in_real_time ? nullptr : &runner_});
    return {};
  }

  // --- the results ---

  void take(std::size_t job, WorkerMessage message) {
    if (message.results.empty()) {
      statuses_[job] = std::move(message.status);
      return;
    }

    ENSURE(message.number < runs_.size());
    Entry& entry = results_[message.number] = {job, std::move(message.results), message.is_final};
    AppRunResult& last = entry.results.back();
    has_bad_copy_ = has_bad_copy_ || last.diverges_from_copy;
    if (!entry.is_final && !last.has_failed()) {
      if (!known_.may_accept(last)) options_.on_failure(last.findings.front(), false);
      last.findings.clear();
    }
    const auto failed = std::ranges::find_if(entry.results, &AppRunResult::has_failed);
    if (failed == entry.results.end() || has_bad_copy_) return;

    failed_.insert(message.number);
    if (entry.is_final && last.ends_search()) {
      if (!first_failed_job_) failed_after_seconds_ = seconds();
      first_failed_job_ = std::min(first_failed_job_.value_or(job), job);
      if (!options_.budget) finished_.insert(job);
    }
    checkpoint();
    if (!is_over() || is_in_baseline_ || failed->starts.copied > 0)
      options_.on_failure(failed->findings.front(),
                          !failed->has_changed_value || options_.has_controls);
  }

  void checkpoint() const {
    // The last checkpoint has the failure of an early run whose job is still to be added.
    const auto has_failed = [](const auto& one) { return one.second.back().has_failed(); };
    if (has_bad_copy_ || (failed_.empty() && std::ranges::any_of(early_, has_failed))) return;
    options_.on_checkpoint(sum_up(StopReason::interrupted));
  }

  void finish(std::size_t job) {
    finished_.insert(job);
    statuses_.erase(job);

    // The first jobs are no batches, and the others are not known yet.
    if (finished_.size() == 1 || required_jobs_ == SIZE_MAX) return;
    const std::uint64_t jobs = jobs_.size() + wanted_ - runs_.size();
    expected_end_ = seconds() * static_cast<double>(jobs) / static_cast<double>(finished_.size());
  }

  void crash(std::size_t job, const std::string& how) {
    const std::vector<BatchedRun>& runs = jobs_[job].runs;
    const auto lacks_result = std::ranges::find_if(runs, [this](const BatchedRun& run) {
      return !results_.contains(run.number) || !results_.at(run.number).is_final;
    });
    finish(job);
    take(job, {.number = (lacks_result != runs.end() ? *lacks_result : runs.back()).number,
               .results = {{.outcome = AppOutcome::inconclusive,
                            .severity = RunResult::Outcome::internal,
                            .findings = {{"crash", "the process of the run was " + how}}}}});
  }

  FailedRun failure_of(std::size_t job, const PlannedRun& planned, const AppRunResult& run) const {
    if (run.failing_batch.empty()) return {plan_.scenario(planned), planned.seed, run};
    Batch batch = jobs_[job];
    std::erase_if(batch.runs, [&](const BatchedRun& one) {
      return std::ranges::count(run.failing_batch, one.number) == 0;
    });
    return {scenario_of_batch(batch, plan_), batch.seed, run};
  }

  std::vector<UnconfirmedWarning> unconfirmed_warnings() const {
    std::map<Warning, UnconfirmedWarning::second_type> shown;
    // Input is blocked only after minutes without progress, which no rest accounts for.
    // Timers are exact until a stopped process has ended.
    std::set<Warning> confirmed{Warning::blocked, Warning::stop_duplicates};
    for (const auto& [number, entry] : results_) {
      const std::vector<PlannedRun> runs = with_sequels(runs_[number], entry.results, plan_);
      for (std::size_t index = 0; index < entry.results.size(); ++index) {
        const AppRunResult& result = entry.results[index];
        for (const Warning warning : result.warnings) {
          if (!result.was_coalesced || std::ranges::count(result.warnings_before_rest, warning) > 0)
            confirmed.insert(warning);
          shown[warning].emplace(runs[index].duration(), runs[index]);
        }
      }
    }
    std::erase_if(shown, [&](const auto& one) { return confirmed.contains(one.first); });
    return {shown.begin(), shown.end()};
  }

  MatrixCoverage coverage() const {
    MatrixCoverage all(plan_);
    for (const auto& [number, entry] : results_) {
      const std::vector<PlannedRun> runs = with_sequels(runs_[number], entry.results, plan_);
      for (std::size_t index = 0; index < entry.results.size() && is_wanted(entry.job); ++index)
        all.add(runs[index], entry.results[index]);
    }
    return all;
  }

  void learn_from(std::uint64_t first) {
    for (auto entry = results_.lower_bound(first); entry != results_.end(); ++entry) {
      std::vector<AppRunResult>& results = entry->second.results;
      const std::vector<PlannedRun> runs = with_sequels(runs_[entry->first], results, plan_);
      // The sequel of a run that was made only for its times is the learned run itself.
      for (std::size_t index = 0; index < (runs.front().then ? results.size() : 1); ++index) {
        if (is_wanted(entry->second.job) && !has_missed(runs[index], results[index]) &&
            explorer_.learn(runs[index], lesson_of(results[index])))
          with_news_.insert(entry->first);
      }
      if (runs.front().then) continue;
      for (AppRunResult& one : results) one.behaviours = {};
    }
  }

  // --- time ---

  double seconds() const { return options_.seconds() - started_; }

  /// Requires: there is a budget.
  double seconds_allowed() const {
    const double budget = std::chrono::duration<double>(*options_.budget).count();
    return !first_failed_job_
               ? budget
               : std::min(budget, failed_after_seconds_ + budget * share_after_failure);
  }

  bool is_out_of_time() const {
    // The budget does not end a confirmation, or the verdict would pass over a likely failure.
    const auto is_final = [](const auto& entry) { return entry.second.is_final; };
    return options_.budget && !results_.empty() && seconds() >= seconds_allowed() &&
           std::ranges::all_of(results_, is_final);
  }

  void show_progress(const std::string& status) const {
    SearchProgress progress{results_.size(), failed_.size(), std::nullopt, status};
    if (!std::ranges::all_of(results_, [](const auto& one) { return one.second.is_final; })) {
      progress.status = "confirming a failure, " + status;
    } else if (!first_failed_job_ && expected_end_ > seconds() + 1) {
      progress.seconds_left = expected_end_ - seconds();
    }
    if (options_.budget)
      progress.seconds_left = std::min(progress.seconds_left.value_or(seconds_allowed()),
                                       std::max(seconds_allowed() - seconds(), 0.0));
    options_.on_progress(progress);
  }

  // These members never change.
  const AppSearchOptions& options_;
  const SearchRunner& runner_;
  const FaultPlan& plan_;
  const EarlyRuns& early_;
  const double started_;  // The budget counts from then.

  // These members change, and exist only in memory.
  std::uint64_t wanted_;
  std::uint64_t required_ = plan_.required;  // With those at provoked requests.
  Explorer explorer_{plan_};
  std::vector<PlannedRun> runs_;  // The index is the number of the run.
  std::vector<Batch> jobs_;       // In the order in which workers take them.
  std::size_t required_jobs_ = SIZE_MAX;
  std::set<std::size_t> finished_;
  std::map<std::size_t, std::string> statuses_;  // Of the jobs in progress.
  std::map<std::uint64_t, Entry> results_;       // The key is the number of the run.
  std::set<std::uint64_t> with_news_;            // The runs that have shown a new behaviour.
  std::optional<std::size_t> first_failed_job_;  // Its failure ends the search.
  std::set<std::uint64_t> failed_;               // The numbers of the runs.
  KnownFailures known_ = options_.known;         // It changes only while no worker runs.
  double failed_after_seconds_ = 0;
  double expected_end_ = 0;  // Like seconds().
  bool has_bad_copy_ = false;
  bool is_in_baseline_ = false;  // This process makes one beside the workers.
  std::string batching_obstacle_;
};

}  // namespace

EarlyRuns search_beside(const std::function<void(const OnStatus&)>& baselines,
                        const FaultPlan& draft, const AppSearchOptions& options) {
  // The files of a run that is discarded would stay. A triage depends on the earlier jobs.
  if (options.jobs == 1 || options.in_real_time || !options.kept.paths.empty() ||
      draft.required == 0 || options.known.needs_triage()) {
    baselines([&](const std::string& status) {
      options.on_progress({.status = "without faults, " + status});
    });
    return {};
  }
  const EarlyRuns none;
  return AppSearcher(draft, options, none, options.seconds()).run_beside(baselines);
}

// Each new attempt has the control runs, or does without one shortcut. It has only what is left of
// the budget.
AppSearch search_app(const FaultPlan& plan, AppSearchOptions options, EarlyRuns early) {
  // A new attempt would discard the failures so far, and an excusable value must not be accepted.
  const auto compares_output = [](const FaultSetting& one) { return !one.program.writes.empty(); };
  if (options.known.needs_triage() && !options.in_real_time &&
      std::ranges::any_of(plan.settings, compares_output)) {
    use_control_runs(options);
    static_cast<void>(options.runner.baseline(plan.fault_free(), [&](const std::string& status) {
      options.on_progress({.status = "a control run: " + status});
    }));
  }

  const double started = options.seconds();
  bool has_bad_coalescing = false;
  bool has_bad_copy = false;
  for (;; early.clear()) {
    AppSearcher searcher(plan, options, early, started);
    searcher.run();
    if (searcher.is_warned_by_coalescing()) {
      ENSURE(options.coalesces_timers);
      has_bad_coalescing = true;
      options.coalesces_timers = false;
      continue;
    }

    AppSearch search = searcher.sum_up(searcher.stop_reason());
    if (search.worst && search.worst->result.has_changed_value &&
        search.stop == StopReason::failure && !options.in_real_time && !options.has_controls &&
        is_excused_by_controls(search, options)) {
      use_control_runs(options);
      continue;
    }
    if (search.stop == StopReason::bad_copy || is_caused_by_copy(search, options)) {
      ENSURE(!has_bad_copy);
      has_bad_copy = true;
      options.runner.stop_copies();
      continue;
    }

    search.has_bad_coalescing = has_bad_coalescing;
    search.has_bad_copy = has_bad_copy;
    return search;
  }
}

}  // namespace faultline::harness
