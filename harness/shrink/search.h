// Searches for the smallest scenario that still fails, using delta debugging (Zeller and
// Hildebrandt, "Simplifying and Isolating Failure-Inducing Input", IEEE Transactions on Software
// Engineering 28, 2002).
//
// The search removes chunks of a scenario's parts as long as the scenario still fails, starting
// with large chunks and ending with single parts. The result is 1-minimal: no single part can be
// removed. It need not be the smallest possible. The cheap passes of coarse.h come first.
//
// Removing a part changes the timing of everything else, so a rare failure may disappear although
// its cause remains. Each smaller scenario is therefore run with several seeds, and the search
// continues with a seed that fails. The number of seeds is based on measurement: a scenario that
// fails in one run of ten needs more seeds than one that always fails.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "harness/campaign/candidate_runs.h"
#include "harness/scenario/scenario.h"

namespace faultline::harness {

struct SearchOptions {
  std::uint64_t max_tries = 64;  // The maximum number of seeds to try for each smaller scenario.
  std::string rule{};            // The rule that fails.
  /// Returns whether to stop now, with the best result so far.
  std::function<bool()> stop = [] { return false; };
  /// Called with the smallest failing scenario so far, and with the part that is being reduced,
  /// such as "faults".
  std::function<void(const harness::Scenario& smallest, std::string_view what)> on_search =
      [](const auto&, auto) {};
  /// Returns whether a smaller scenario fails for the original cause. The search continues with it
  /// only if so.
  std::function<bool(const Candidate& smaller)> same_cause = [](const Candidate&) { return true; };
  std::vector<std::size_t> unfired{};  // See RunOutcome.
  /// Called once, when the passes of coarse.h have ended.
  std::function<void()> on_coarse_end = [] {};
};

/// Runs the candidates, which are all valid scenarios. Returns: the index of the first that fails
/// in the wanted way; nothing if none does, or if the search must stop.
using FirstFailing =
    std::function<std::optional<std::size_t>(std::span<const Candidate> candidates)>;

struct Smallest {
  harness::Scenario scenario;
  std::uint64_t seed = 0;   // The seed with which the scenario fails.
  std::uint64_t tries = 1;  // The number of seeds with which each smaller scenario was run.
  bool minimal = false;  // True if no single part can be removed. False if the search was stopped.
};

/// Requires: `scenario` was sampled (harness/scenario/sampling.h), and fails under `seed`.
Smallest find_smallest(const harness::Scenario& scenario, std::uint64_t seed,
                       const FirstFailing& first_failing, const SearchOptions& options);

/// Returns the valid scenarios that are one step smaller, with the largest reductions first.
/// Another library can use them for its own search. Requires: `scenario` was sampled.
std::vector<harness::Scenario> one_step_smaller(const harness::Scenario& scenario);

}  // namespace faultline::harness
