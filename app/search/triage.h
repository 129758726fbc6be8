// Decides which failures a failed run shows, if the search goes on after some. A worker does that,
// from what was known when its job was handed out. So the result is the same for any number of
// them.
//
// One failure can hide another in the same run, and a storm can make one look like another:
// - A run reports only one failed check. So it is repeated without that check.
// - A storm with known causes costs no further run.
// - If only its faults identify a known failure, the storm is repeated without those faults.
// - If a storm has a new cause, or none, it is reduced to the faults that this needs. If a part of
//   those has the symptom already, the others may only have changed its history. Then that part
//   counts, and a doubt says so. A new symptom is no exception, because the storm of another
//   worker may have the same bug with another history.
#pragma once

#include <functional>
#include <span>

#include "app/explain/run_result.h"
#include "harness/scenario/scenario.h"

namespace faultline::harness {

/// With more faults than this, a run does not show which of them a failure needs.
inline constexpr std::size_t telling_faults_max = 4;

/// Returns whether the run has that many faults, and is not a batch.
bool is_storm(const AppRunResult& run);

struct KnownFailures {
  bool keeps_going = false;
  std::vector<AcceptedFailure> accepted{};
  std::vector<FailureId> found{};  // By the earlier jobs of this search.

  bool needs_triage() const { return keeps_going || !accepted.empty(); }
  /// Returns whether each finding has the symptom of an accepted failure.
  bool may_accept(const AppRunResult& failed) const;
  /// Returns the result of a batch without the failures that these triaged runs have shown too.
  AppRunResult without_failures_of(std::span<const AppRunResult> alone,
                                   const AppRunResult& batch) const;
};

/// The functions have the seed of the failed run. They are empty if runs cannot be replayed.
struct TriageRunner {
  /// Returns nothing if the baselines of that scenario fail.
  std::function<std::optional<AppRunResult>(const Scenario&)> run{};
  std::function<std::string(const Scenario&)> threads{};
};

/// Returns `failed` with its accepted failures and its witnesses, and with only the findings of the
/// first witness. Requires: it has failed without a shortcut, and the scenario was sampled.
AppRunResult triage(AppRunResult failed, const Scenario& scenario, const KnownFailures& known,
                    const TriageRunner& runner);

/// Adds the failures of `other`, which triage() has returned.
void add_triaged(AppRunResult& result, const AppRunResult& other);

/// Returns the scenario of the failed run without the parts that the witness lacks.
Scenario scenario_of_witness(Scenario scenario, const AppRunResult& witness);

/// Returns the run with only those of its failures. The findings without an id stay.
AppRunResult with_failures(AppRunResult run, const std::function<bool(const FailureId&)>& keeps);

/// Lets the signature identify the first stall among `ids`, unless it is empty.
void identify_stall(std::span<FailureId> ids, const std::string& signature);

}  // namespace faultline::harness
