// Makes one run of applications, and keeps what the search needs of it.
#pragma once

#include "harness/app/explain/run_result.h"
#include "harness/app/plan/occurrences.h"
#include "harness/app/run/applications.h"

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

/// Requires: the scenario's applications can be prepared.
CheckedRun run_and_check(const Scenario& scenario, std::uint64_t seed, const KeptFiles& kept = {},
                         const OnStatus& on_status = {});

/// Makes the run again without copies of starts, and sets `diverges` and `diverges_from_copy`.
/// Requires: `kept` has the paths that the run had, because keeping files changes its end.
void check_repetition(const Scenario& scenario, std::uint64_t seed, AppRunResult& result,
                      const KeptFiles& kept, const OnStatus& on_status);

}  // namespace faultline::harness
