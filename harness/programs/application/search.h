// The search of `faultline app` makes the runs of a fault plan in worker processes, and sums up the
// results for each kind of fault.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/programs/application/explain/run_result.h"
#include "harness/programs/application/plan/fault_plan.h"
#include "harness/programs/application/run/kept_files.h"

namespace faultline::harness {

/// Makes one run, and checks it. Requires: the scenario's applications can be prepared.
AppRunResult run_and_check(const Scenario& scenario, std::uint64_t seed,
                           const KeptFiles& kept = {});

struct AppSearchOptions {
  /// Without a budget, all required runs are made, however long they take.
  std::optional<Duration> budget;
  std::uint64_t runs = UINT64_MAX;  // The most runs with faults.
  unsigned jobs = 1;
  bool in_real_time = false;
  KeptFiles kept{};                 // Each run gets a folder below `kept.folder`, such as run-7.
  std::function<double()> seconds;  // Reads a monotonic clock of the real machine.
  std::function<bool()> is_interrupted;
  std::function<void(std::uint64_t runs, std::uint64_t failures, double seconds_left)> on_progress;
};

/// One row of the result.
struct KindResult {
  std::string name;
  std::string what;
  std::string group;       // See CategoryInfo.
  bool is_chosen = false;  // If true, the verdict "held" needs a run of this kind.
  bool is_planned = false;
  std::uint64_t required = 0;
  std::uint64_t required_made = 0;
  std::uint64_t runs = 0;  // The runs in which all faults were injected, and the failed ones.
  std::uint64_t failures = 0;
  std::uint64_t inconclusive = 0;
  std::uint64_t partial = 0;  // See Difference::is_partial.
  /// The required runs in which the program never sent the request that a fault waited for.
  std::uint64_t missed = 0;
  bool has_missed_settling = false;  // That happened in the run that waits for late duplicates.
  RecordCounts most{};               // The highest counts in the runs that passed.
  std::map<Warning, std::uint64_t> warnings{};  // The number of runs with each warning.
  std::optional<AppRunResult> example{};        // The first failed run.

  /// Adds the runs of another kind, and keeps its own example.
  void add(const KindResult& other);
  bool lacks_verdict() const { return is_chosen && is_planned && runs == inconclusive; }
};

struct FailedRun {
  Scenario scenario;
  std::uint64_t seed = 0;
  AppRunResult result;
};

struct AppSearch {
  /// The runs without faults. They exist only to reproduce a finding from a baseline run.
  KindResult baseline{"none", "", "", false, true};
  std::vector<KindResult> kinds{};
  std::optional<FailedRun> worst{};
  std::uint64_t runs = 0;
  std::uint64_t settled_runs = 0;
  std::uint64_t required = 0;  // With faults.
  std::uint64_t required_left = 0;
  std::uint64_t rare_left = 0;     // The rare runs that were not made (plan/fault_plan.h).
  std::uint64_t runs_left = 0;     // The planned and the learned runs that were not made.
  std::uint64_t behaviours = 0;    // See trace/behaviour.h.
  std::uint64_t last_new_run = 0;  // The count of runs when the last new behaviour appeared.
  std::uint64_t first_failed_run = 0;
  bool has_outlasting_retries = false;  // The program still retried after the longest fault.
  bool is_cut_short = false;            // It has ended before its required runs, for any reason.
  bool interrupted = false;
  std::optional<bool> is_deterministic{};  // True if a run that was made twice gave the same hash.
  sim::process::StartCounts starts{};
  std::string difference{};  // Where two runs of one seed differ, if that is known.
  std::uint64_t preempted_runs = 0;
  bool has_bad_copy = false;  // A copy has changed a run, so the search was made without copies.
  /// Why runs were inconclusive, each with the number of runs.
  std::map<std::string, std::uint64_t> doubts{};
  bool needs_option = false;                 // See Doubt::needs_option().
  std::set<std::string> blocking_records{};  // The forms of the bad records that blocked its input.
  /// Maps the message of each assertion to whether some run has met the assertion.
  std::map<std::string, bool> assertions{};
};

AppSearch search_app(const FaultPlan& plan, const AppSearchOptions& options);

}  // namespace faultline::harness
