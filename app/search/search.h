// The search of `faultline app` hands the runs of a fault plan to worker processes
// (worker.h), and sums up their results (summary.h).
//
// Without a budget it makes the required runs, some pairs and the plan's storms, and ends at the
// first failure in their order. So its result depends neither on the machine nor on the number of
// workers.
#pragma once

#include <functional>

#include "app/search/runner.h"
#include "app/search/summary.h"
#include "app/search/triage.h"

namespace faultline::harness {

struct SearchProgress {
  std::uint64_t runs = 0;
  std::uint64_t failures = 0;
  std::optional<double> seconds_left{};
  std::string status{};  // What the oldest unfinished run is waiting for.
};

struct AppSearchOptions {
  std::optional<Duration> budget;
  std::optional<std::uint64_t> runs;  // The most runs with faults. Each fault of a batch counts.
  unsigned jobs = 1;
  bool in_real_time = false;
  bool batches_faults = true;
  bool coalesces_timers = true;
  KeptFiles kept{};  // Each run gets a folder below `kept.folder`, such as run-7.
  SearchRunner runner;
  SearchClock seconds;
  std::function<bool()> is_interrupted;
  std::function<void(const SearchProgress& progress)> on_progress;
  /// Receives a failure at once if the search does not end with it at once.
  std::function<void(const AppFinding& finding, bool is_confirmed)> on_failure;
  /// Receives what the result would be after Ctrl-C: after each failure, and before this process
  /// makes a run itself.
  std::function<void(const AppSearch& so_far)> on_checkpoint = [](const AppSearch&) {};
  KnownFailures known{};
  bool has_controls = false;  // `runner` adds the control runs. Only the search sets this.
};

/// Runs that were made before the plan was complete, each with its results.
using EarlyRuns = std::vector<std::pair<PlannedRun, std::vector<AppRunResult>>>;

/// Calls `baselines`, and then makes the baseline for batches. Meanwhile all other workers make the
/// first runs of `draft`. With one worker, it only calls `baselines`.
EarlyRuns search_beside(const std::function<void(const OnStatus&)>& baselines,
                        const FaultPlan& draft, const AppSearchOptions& options);

/// An early run counts only if `plan` has the same run.
AppSearch search_app(const FaultPlan& plan, AppSearchOptions options, EarlyRuns early = {});

}  // namespace faultline::harness
