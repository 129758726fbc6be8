// Shrink: from a scenario that fails under a seed to the smallest one that fails in the same way, and in plain words what it
// takes.
//
// Runs are made in processes of their own (worker_pool.h), so that a run of which the process dies can be shrunk as well.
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
  std::string_view rule;   // that fails
  std::string_view what;   // is being left out: "faults"
  std::size_t faults = 0;  // of the smallest scenario so far
  std::uint64_t runs = 0;
};

struct ShrinkOptions {
  std::string rule;   // that must go on failing; empty: the worst that the scenario does not expect, or else that it does
  unsigned jobs = 1;  // processes
  std::uint64_t max_tries = 64;  // seeds for each smaller scenario, at most
  /// Called several times a second.
  std::function<void(const ShrinkProgress&)> on_progress = [](const ShrinkProgress&) {};
  /// Whether to end now, with the smallest scenario so far.
  std::function<bool()> stop = [] { return false; };
  /// Called in processes of their own, which may die of it.
  RunScenario run = outcome_of_run;
};

struct Shrunk {
  harness::Scenario scenario;      // every fault explicit; it expects what was found
  std::uint64_t seed = 0;          // with which it fails: not always the one that was given
  std::string rule;                // that fails
  std::string crash;               // how the process dies, if that is the failure
  std::vector<std::string> needs;  // "power loss of broker-1 at 5.3 s", "min.insync.replicas=1"
  bool minimal = false;            // none of these can be left out; else the search was stopped
  std::uint64_t tries = 0;         // seeds with which each smaller scenario was run
  std::uint64_t runs = 0;          // in all
  std::size_t faults_before = 0;
  checkers::Harm harm_before{};  // of the run that was given
  checkers::Harm harm{};
};

/// Requires: problems_of(scenario) is empty.
/// Errors: not_found: the run does not fail, or not by that rule; resource_exhausted: no process could be started.
Result<Shrunk> shrink(const harness::Scenario& scenario, std::uint64_t seed, const ShrinkOptions& options);

}  // namespace faultline::harness
