// Shrinking reduces a scenario that fails under a seed to the smallest scenario that fails in the
// same way, and says in plain words what the failure needs.
//
// Runs use separate processes (worker_pool.h), so that a run that crashes its process can be shrunk
// as well.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "harness/campaign/candidate_runs.h"
#include "harness/scenario/scenario.h"

namespace faultline::harness {

struct ShrinkProgress {
  std::string_view rule;   // The rule that fails.
  std::string_view what;   // The part that is being removed, such as "faults".
  std::size_t faults = 0;  // The number of faults in the smallest scenario so far.
  std::uint64_t runs = 0;
};

struct ShrinkOptions {
  /// The rule that must keep failing. Defaults to the worst unexpected rule, or else to the rule
  /// that the scenario expects.
  std::string rule;
  unsigned jobs = 1;             // The number of worker processes.
  std::uint64_t max_tries = 64;  // The maximum number of seeds to try for each smaller scenario.
  std::uint64_t runs_max = UINT64_MAX;  // Shrinking ends after about this many runs.
  /// The shrinker calls this function several times a second.
  std::function<void(const ShrinkProgress&)> on_progress = [](const ShrinkProgress&) {};
  /// If this function returns true, shrinking ends with the smallest scenario so far.
  std::function<bool()> stop = [] { return false; };
  /// Like `stop`, but it is ignored until the passes of coarse.h have ended. So the number of
  /// faults that they remove does not depend on the speed of the machine.
  std::function<bool()> is_out_of_time = [] { return false; };
  /// Called in separate processes, because a run may crash.
  RunScenario run = outcome_of_run;
};

struct Shrunk {
  /// Every fault is explicit, and the scenario expects the failure that was found.
  harness::Scenario scenario;
  /// The seed with which the scenario fails. It may differ from the original seed.
  std::uint64_t seed = 0;
  std::string rule;   // The rule that fails.
  std::string crash;  // The description of the crash, if the failure is a process crash.
  /// The conditions that the failure needs, such as "power loss of broker-1 at 5.3 s" or
  /// "min.insync.replicas=1".
  std::vector<std::string> needs;
  /// True if nothing in `needs` can be removed. False if the search was stopped.
  bool minimal = false;
  std::uint64_t tries = 0;  // The number of seeds with which each smaller scenario was run.
  std::uint64_t runs = 0;   // The total number of runs.
  std::size_t faults_before = 0;
  checkers::Impact impact_before{};  // The impact of the original run.
  checkers::Impact impact{};
};

/// Requires: problems_of(scenario) is empty.
/// Errors: not_found: the run does not fail, or not by that rule; resource_exhausted: no process
/// could be started.
Result<Shrunk> shrink(const harness::Scenario& scenario, std::uint64_t seed,
                      const ShrinkOptions& options);

}  // namespace faultline::harness
