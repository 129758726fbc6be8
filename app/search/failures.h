// Collects the distinct failures of a search, each with the run that shows it best. Pure.
#pragma once

#include "app/explain/run_result.h"
#include "harness/scenario/scenario.h"

namespace faultline::harness {

struct FailedRun {
  Scenario scenario;
  std::uint64_t seed = 0;
  AppRunResult result;
  std::uint64_t number = 0;  // Of its planned run.
};

struct DistinctFailure {
  FailedRun example;
  std::vector<FailureId> ids{};    // All that a user must accept to accept this failure.
  std::uint64_t first_run = 0;     // The count of runs when it first appeared.
  std::set<std::uint64_t> runs{};  // The numbers of the planned runs that have shown it.
};

/// A loss ranks above any other failure. If two failures are equally severe, the one with fewer
/// faults is preferred, because it is easier to read.
bool is_worse(const AppRunResult& run, const AppRunResult& than);

/// The shrinker keeps only the rule and the first mistake. So it could end at another failure, if
/// one that was found or accepted `shares_its_rule`.
bool is_worth_shrinking(const AppRunResult& failed, bool shares_its_rule);

/// Adds each failure of `run`. The worst failure comes first, and the others keep their order.
void add_failures_of(const FailedRun& run, std::uint64_t runs_so_far,
                     std::vector<DistinctFailure>& failures);

}  // namespace faultline::harness
