// SearchRunner is all that a search does to the machine. A test gives it one that runs nothing.
#pragma once

#include "app/explain/run_result.h"
#include "app/plan/occurrences.h"
#include "app/trace/kept_files.h"
#include "harness/campaign/worker_pool.h"

namespace faultline::harness {

/// One turn of a batch, as if it had been a run.
struct TurnResult {
  TurnTrace::End end = TurnTrace::End::behind;
  AppRunResult result;
  /// A process has ended after the turn, and with it whatever it still meant to do.
  bool is_cut_off = false;
  std::optional<RequestPath> hit{};  // The request at which its first fault began.
};

struct CheckedRun {
  AppRunResult whole;
  std::vector<TurnResult> turns;  // The turns that have begun. The index is the turn.
};

struct SearchRunner {
  /// These two are run_and_check() and check_repetition() of ../checked_run.h.
  std::function<CheckedRun(const Scenario& scenario, std::uint64_t seed, const KeptFiles& kept,
                           const OnStatus& on_status)>
      run;
  std::function<void(const Scenario& scenario, std::uint64_t seed, AppRunResult& result,
                     const KeptFiles& kept, const OnStatus& on_status)>
      repeat;
  /// Returns the baseline of a scenario without faults that has one application. Errors: why not.
  std::function<Result<const Baseline*>(const Scenario& fault_free, const OnStatus& on_status)>
      baseline;
  std::function<void()> stop_copies;

  std::function<decltype(run_in_workers)> in_workers;
  std::function<void(const std::string& message)> tell_pool;

  /// Returns the signature of a run that stalls (../stack_trace.h). It costs two replays.
  std::function<std::string(const Scenario& scenario, std::uint64_t seed)> threads{};
};

/// Returns the seconds on a monotonic clock of the real machine.
using SearchClock = std::function<double()>;

}  // namespace faultline::harness
