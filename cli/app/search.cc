#include "cli/app/search.h"

#include <fmt/format.h>

#include <algorithm>

#include "cli/common/interruption.h"
#include "cli/common/progress.h"
#include "harness/campaign/campaign.h"
#include "harness/campaign/worker_pool.h"
#include "harness/programs/application/findings/warnings.h"

namespace faultline::cli {
namespace {

constexpr double default_budget_seconds = 60;
// After a failure, the required runs continue for this fraction of the budget, so that the table
// shows which other fault kinds pass.
constexpr double share_after_failure = 0.25;

std::uint64_t faults_injected_in(const harness::SeedReport& report) {
  std::uint64_t injected = 0;
  for (const harness::FaultCount& faults : report.ordered) injected += faults.count;
  return injected;
}

/// Returns whether the run passed without injecting all its faults. This happens if the program
/// never sends the request that triggers a fault.
bool has_missed(const harness::PlannedRun& planned, const harness::SeedReport& report) {
  const std::uint64_t injected = faults_injected_in(report);
  const bool has_all_faults =
      injected >= planned.faults.size() && (injected > 0 || !planned.category);
  return !has_all_faults && exit_code_of_run(report) == ExitCode::ok;
}

void add_run(KindResult& kind, const harness::SeedReport& report) {
  const bool has_failed = exit_code_of_run(report) != ExitCode::ok;
  ++kind.runs;
  if (!has_failed)
    kind.most_duplicated = std::max(kind.most_duplicated, metric_of(report, "records_duplicated"));
  if (!has_failed)
    kind.most_dead_letters = std::max(kind.most_dead_letters, metric_of(report, "dead_letters"));
  if (!has_failed)
    kind.most_failed_requests =
        std::max(kind.most_failed_requests, metric_of(report, "requests_failed"));
  if (has_failed && kind.failures++ == 0) kind.example = report;
  for (const harness::WarningInfo& info : harness::warning_infos()) {
    if (metric_of(report, metric_id_of(info.warning)) > 0) ++kind.warnings[info.warning];
  }
}

void add_assertions(std::map<std::string, bool>& is_met, const harness::SeedReport& report) {
  for (const harness::Metric& metric : report.metrics) {
    const std::string message = metric.id.substr(metric.id.find(':') + 1);
    if (metric.id.starts_with(harness::assertion_met_prefix)) is_met[message] = true;
    if (metric.id.starts_with(harness::assertion_unmet_prefix)) is_met.emplace(message, false);
  }
}

int severity_of(const harness::SeedReport& report) {
  if (!report.has_violation()) return 0;
  if (exit_code_of_run(report) == ExitCode::safety_violated)
    return metric_of(report, "records_lost") > 0 ? 3 : 2;
  return 1;
}

// A loss ranks above any other failure. If two failures are equally severe, the failure with fewer
// faults is preferred, because it is easier to read.
bool is_worse(const harness::SeedReport& report, const harness::SeedReport& than) {
  if (severity_of(report) != severity_of(than)) return severity_of(report) > severity_of(than);
  return faults_injected_in(report) < faults_injected_in(than);
}

/// Returns how many runs of the plan contain `runs_with_faults`. The plan also has runs without
/// faults, which repeat what a baseline has shown.
std::uint64_t runs_needed_for(std::uint64_t runs_with_faults, const harness::FaultPlan& plan) {
  std::uint64_t needed = std::min<std::uint64_t>(runs_with_faults, UINT64_MAX / 2);
  for (std::uint64_t number = 0; number < needed && number < plan.runs.size(); ++number) {
    if (!plan.runs[number].category) ++needed;
  }
  return needed;
}

class Search {
 public:
  Search(const AppOptions& options, const harness::FaultPlan& plan)
      : options_(options),
        plan_(plan),
        budget_seconds_(options.budget_ns
                            ? std::chrono::duration<double>(Duration(*options.budget_ns)).count()
                            : default_budget_seconds),
        wanted_(runs_needed_for(options.runs, plan)) {}

  void run() {
    const harness::PoolEvents events{
        .on_result =
            [this](std::uint64_t number, const std::string& json) {
              take(number, harness::seed_report_from_json(json));
            },
        .on_crash =
            [this](std::uint64_t number, std::string how) {
              take(number, harness::report_of_crash(plan_.seed(number), std::move(how)));
            },
        .on_tick = [this] { show_progress(); },
        .enough =
            [this] {
              return interruption_.requested() || has_all_before(wanted_) || is_out_of_time();
            }};
    harness::run_in_workers(
        {0, wanted_ - 1}, options_.tested.real_time ? 1 : options_.jobs,
        [this](std::uint64_t number) { return work(number); }, events);
  }

  AppSearch sum_up(std::span<const harness::FaultCategory> categories) const {
    AppSearch search{.baseline = {"none", "", false, true},
                     .kinds = {},
                     .worst = {},
                     .is_deterministic = {},
                     .interrupted = interruption_.requested()};

    std::map<harness::FaultCategory, KindResult> rows;
    for (const harness::CategoryInfo& kind : harness::fault_categories()) {
      const bool is_chosen = std::ranges::count(categories, kind.category) > 0;
      const bool is_planned =
          kind.category == harness::FaultCategory::random ||
          std::ranges::count(plan_.runs, kind.category, &harness::PlannedRun::category) > 0;
      if (is_chosen || (kind.is_combination() && is_planned))
        rows[kind.category] = {std::string(kind.name), std::string(kind.what), is_chosen,
                               is_planned};
    }

    search.required_runs_left = plan_.required;
    for (const auto& [number, report] : reports_) {
      if (number >= wanted_) break;
      const harness::PlannedRun planned = plan_.run(number);
      if (planned.category) ++search.runs;
      if (number < plan_.required) --search.required_runs_left;
      if (number == 0 && !options_.tested.real_time)
        search.is_deterministic = report.divergence.empty();
      add_assertions(search.assertions, report);

      if (has_missed(planned, report)) {
        if (number < plan_.required && planned.category != harness::FaultCategory::pairs)
          ++search.required_runs_missed;
        continue;
      }
      add_run(planned.category ? rows.at(*planned.category) : search.baseline, report);
      if (metric_of(report, harness::unavoidable_standstill_metric) > 0)
        search.has_unavoidable_standstill = true;

      const bool is_worst = !search.worst || is_worse(report, search.worst->report);
      if (exit_code_of_run(report) != ExitCode::ok && is_worst)
        search.worst = {plan_.scenario(number), report};
    }
    for (auto& [category, row] : rows) search.kinds.push_back(std::move(row));
    return search;
  }

 private:
  /// This function runs in a worker process.
  std::string work(std::uint64_t number) const {
    const auto run = [&] {
      return harness::run_scenario(plan_.scenario(number), plan_.seed(number));
    };
    harness::SeedReport report = harness::report_of(run());
    if (number == 0 && !options_.tested.real_time && run().hash != report.hash)
      report.divergence = "the hashes differ";
    return harness::to_json(report);
  }

  // Records a run's report. After a failure, runs with higher numbers are ignored unless they are
  // required. This makes the result independent of which worker finishes first.
  void take(std::uint64_t number, harness::SeedReport report) {
    if (exit_code_of_run(report) != ExitCode::ok) {
      if (failures_++ == 0) failed_after_seconds_ = progress_.seconds();
      wanted_ = std::min(wanted_, std::max<std::uint64_t>(
                                      number + 1, options_.tested.real_time ? 0 : plan_.required));
    }
    reports_.emplace(number, std::move(report));
  }

  std::uint64_t finished_runs_below(std::uint64_t number) const {
    return static_cast<std::uint64_t>(
        std::distance(reports_.begin(), reports_.lower_bound(number)));
  }
  bool has_all_before(std::uint64_t number) const { return finished_runs_below(number) == number; }

  /// Returns the number of runs that must finish even if they exceed the time budget.
  std::uint64_t required() const {
    return options_.budget_ns || failures_ > 0 ? 0
                                               : std::min<std::uint64_t>(plan_.required, wanted_);
  }

  double seconds_allowed() const {
    return failures_ == 0 ? budget_seconds_
                          : std::min(budget_seconds_,
                                     failed_after_seconds_ + budget_seconds_ * share_after_failure);
  }

  bool is_out_of_time() const {
    return !reports_.empty() && has_all_before(required()) &&
           progress_.seconds() >= seconds_allowed();
  }

  void show_progress() {
    if (reports_.empty()) return progress_.show(0, "");
    const double seconds_per_run = progress_.seconds() / static_cast<double>(reports_.size());
    const auto seconds_for = [&](std::uint64_t end) {
      return seconds_per_run * static_cast<double>(end - finished_runs_below(end));
    };
    const double left =
        std::max(seconds_for(required()),
                 std::min(seconds_allowed() - progress_.seconds(), seconds_for(wanted_)));
    progress_.show(reports_.size(),
                   fmt::format(", {} failed, about {:.0f} s left", failures_, left));
  }

  // These members never change.
  const AppOptions& options_;
  const harness::FaultPlan& plan_;
  const double budget_seconds_;
  const Interruption interruption_;
  // These members change, and exist only in memory.
  Progress progress_{"runs"};
  std::map<std::uint64_t, harness::SeedReport> reports_;  // The reports, keyed by run number.
  std::uint64_t wanted_;  // Only the runs with a lower number than this are needed.
  std::uint64_t failures_ = 0;
  double failed_after_seconds_ = 0;
};

}  // namespace

std::uint64_t metric_of(const harness::SeedReport& report, std::string_view id) {
  const auto metric = std::ranges::find(report.metrics, id, &harness::Metric::id);
  return metric == report.metrics.end() ? 0 : metric->count;
}

ExitCode exit_code_of_run(const harness::SeedReport& report) {
  using enum harness::SeedReport::Outcome;
  if (report.outcome == valid) return ExitCode::ok;
  if (report.outcome == internal) return ExitCode::internal;
  return report.outcome == liveness ? ExitCode::liveness_violated : ExitCode::safety_violated;
}

AppSearch search_app(const AppOptions& options, const harness::FaultPlan& plan,
                     std::span<const harness::FaultCategory> categories) {
  Search search(options, plan);
  search.run();
  return search.sum_up(categories);
}

}  // namespace faultline::cli
