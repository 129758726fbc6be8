// The search for the smallest scenario that still fails: delta debugging (Zeller and Hildebrandt, "Simplifying and Isolating
// Failure-Inducing Input", IEEE Transactions on Software Engineering 28, 2002).
//
// Chunks of the parts of a scenario are left out, large ones first, single ones last, for as long as it fails. The result is
// 1-minimal: no single part can be left out. It need not be the smallest of all.
//
// Whatever is left out moves the timing of all that stays, so that a rare failure may go although its cause is still there. So
// each smaller scenario is run with several seeds, and the search goes on with one with which it fails. How many is measured: a
// scenario that fails in one run of ten needs more of them than one that always does.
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
  std::uint64_t max_tries = 64;  // seeds for each smaller scenario, at most
  std::string rule{};            // that fails
  /// Whether to end now, with what there is.
  std::function<bool()> stop = [] { return false; };
  /// Told of the smallest scenario so far that fails, and of what is being made smaller: "faults".
  std::function<void(const harness::Scenario& smallest, std::string_view what)> on_search = [](const auto&, auto) {};
  /// Asked of a smaller scenario that fails, before the search goes on with it.
  std::function<bool(const Candidate& smaller)> same_cause = [](const Candidate&) { return true; };
};

/// Runs candidates, all of them valid scenarios. Returns: the place of the first that fails as the search wants it; nothing if
/// none does, or if the search is to stop.
using FirstFailing = std::function<std::optional<std::size_t>(std::span<const Candidate> candidates)>;

struct Smallest {
  harness::Scenario scenario;
  std::uint64_t seed = 0;   // with which it fails
  std::uint64_t tries = 1;  // seeds with which each smaller scenario was run
  bool minimal = false;     // no single part can be left out; else the search was stopped
};

/// Requires: `scenario` was drawn (harness/scenario/draw.h), and fails under `seed`.
Smallest find_smallest(const harness::Scenario& scenario, std::uint64_t seed, const FirstFailing& first_failing,
                       const SearchOptions& options);

/// The valid scenarios that are one step smaller, the boldest steps first: for the search of another library. Requires: drawn.
std::vector<harness::Scenario> one_step_smaller(const harness::Scenario& scenario);

}  // namespace faultline::harness
