// A hunt: draws scenarios from its profiles, keeps and mutates those that reach new states, forks running worlds where they do,
// and merges what fails by its cause. docs/testing/hunting.md is the guide.
//
// It goes in rounds, whose results are taken in the order in which they were planned. So the same options, corpus and build give
// the same runs, and only the clock decides how many. No choice depends on which known bug is armed.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "harness/hunt/strategies.h"
#include "harness/hunt/tally.h"

namespace faultline::harness {

enum class Strategy : std::uint8_t { mixed, random, swarm, novelty };
/// In the order of the enum.
inline constexpr std::array<std::string_view, 4> strategy_names{"mixed", "random", "swarm", "novelty"};

struct Options {
  std::vector<harness::Scenario> profiles;  // each gets about the same share of the work
  Tally inherited{};                        // causes that are known already are counted, and not reported again
  Strategy strategy = Strategy::mixed;
  Duration budget = 10min;  // of wall time, that of on_cause included
  std::uint64_t runs_max = UINT64_MAX;
  bool until_first = false;  // end with the first failure
  std::uint64_t seed = 1;
  std::uint64_t shard = 1;  // hunts that differ in it make different runs
  unsigned jobs = 1;
  std::string corpus;  // a folder; empty: the corpus is kept in memory only
  /// A failure has a new cause. What this changes in `cause` stays in the tally; an error ends the hunt.
  std::function<Result<>(Cause& cause, const Attempt& failure)> on_cause = [](Cause&, const Attempt&) { return Result<>(); };
  /// Called after each round; an error ends the hunt.
  std::function<Result<>(const Tally& tally)> on_progress = [](const Tally&) { return Result<>(); };
  /// Asked several times a second: whether to end now.
  std::function<bool()> stop = [] { return false; };
};

/// Requires: there is a profile, and problems_of() each is empty. Errors: io_error, of the corpus; resource_exhausted.
Result<Tally> hunt(const Options& options);

}  // namespace faultline::harness
