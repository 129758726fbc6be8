// Sums up the runs of a search for each kind of fault. Pure.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "app/explain/run_result.h"
#include "app/plan/fault_plan.h"
#include "app/search/failures.h"
#include "reports/fault_matrix.h"

namespace faultline::harness {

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
  std::uint64_t accepted = 0;  // The runs that have shown only accepted failures.
  std::uint64_t inconclusive = 0;
  std::uint64_t partial = 0;  // See Excuse::untraced.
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

enum class StopReason : std::uint8_t {
  plan_done,  // It has made the runs that were asked for.
  failure,
  budget,
  interrupted,
  bad_copy,  // Only a first attempt ends so. The search then begins again without copies.
};

struct AppSearch {
  StopReason stop = StopReason::plan_done;
  /// The runs without faults. They exist only to reproduce a finding from a baseline run.
  KindResult baseline{"none", "", "", false, true};
  std::vector<KindResult> kinds{};
  std::optional<FailedRun> worst{};
  /// Those to report, beginning with `worst`. Only a search that keeps going has several.
  std::vector<DistinctFailure> failures{};
  /// For the index of each accepted failure that has occurred, the number of runs.
  std::map<std::size_t, std::uint64_t> accepted{};
  reports::FaultMatrix matrix{};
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
  bool has_unconfirmed_failure = false;
  bool is_cut_short = false;  // It has ended before its required runs, for any reason.

  std::optional<bool> is_deterministic{};  // True if a run that was made twice gave the same hash.
  sim::process::StartCounts starts{};
  std::string difference{};  // Where two runs of one seed differ, if that is known.
  std::uint64_t preempted_runs = 0;
  bool has_bad_copy = false;  // A copy has changed a run, so the search was made without copies.
  bool has_bad_coalescing = false;  // Likewise for coalesced timers, which have caused a warning.
  std::uint64_t batched = 0;        // The faults whose result comes from a batch.
  std::uint64_t coalesced = 0;      // The other runs whose timers were coalesced.
  /// Why faults of a batch got a run of their own, each with the number of faults.
  std::map<std::string, std::uint64_t> unbatched{};
  std::string batching_obstacle{};  // Why the program cannot be tested in batches, if it cannot.
  /// Why runs were inconclusive, each with the number of runs.
  std::map<std::string, std::uint64_t> doubts{};
  std::map<std::string, std::uint64_t> untested{};  // Likewise for PlannedRun::if_missed.
  bool needs_option = false;                        // See the function of that name.
  std::map<std::string, std::uint64_t> excuses{};   // The sums of AppRunResult::excuses.
  std::set<std::string> blocking_records{};  // The forms of the bad records that blocked its input.
  /// Maps the message of each assertion to whether some run has met the assertion.
  std::map<std::string, bool> assertions{};
  decltype(AppRunResult::checks) checks{};  // The sums over all runs.

  bool is_interrupted() const { return stop == StopReason::interrupted; }
};

class SearchSummary {
 public:
  /// The first `required_runs` are those of the plan, and then pairs at provoked requests.
  /// Requires: `plan` outlives this object.
  SearchSummary(const FaultPlan& plan, std::uint64_t required_runs);

  /// Adds a planned run, in the order of the numbers. `results` are its own and those of its
  /// sequels. `failure_of` is asked only for a failed run.
  void add(std::uint64_t number, const PlannedRun& planned, std::span<const AppRunResult> results,
           const std::function<FailedRun(const PlannedRun&, const AppRunResult&)>& failure_of);
  std::uint64_t runs() const { return search_.runs; }
  /// Returns what the runs themselves show. The search knows the rest.
  AppSearch take() &&;

 private:
  KindResult& row_of(const PlannedRun& run);
  void add_failure(FailedRun failed, std::uint64_t number);
  void add_result(const PlannedRun& planned, const AppRunResult& run);

  const FaultPlan& plan_;
  const std::uint64_t required_;
  AppSearch search_;
  std::map<FaultCategory, KindResult> rows_;
};

}  // namespace faultline::harness
