// A hunt samples scenarios from its profiles, and keeps and mutates the scenarios that reach new
// states. It forks running worlds at those states, and groups failures by cause.
// docs/guides/testing/hunting.md is the guide.
//
// A hunt runs in rounds, and processes the results in the order in which the runs were planned. So
// the same options, corpus and build give the same runs, and the clock decides only how many. No
// choice depends on which known bug is armed. Only a profile whose servers are programs is also
// fitted to what its runs have cost (episodes.h). It and a library's profile share by the clock.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "harness/hunt/runner.h"
#include "harness/hunt/strategies.h"
#include "harness/hunt/tally.h"

namespace faultline::harness {

enum class Strategy : std::uint8_t { mixed, random, swarm, novelty };
/// The names are in the order of the enum.
inline constexpr std::array<std::string_view, 4> strategy_names{"mixed", "random", "swarm",
                                                                "novelty"};

/// Episodes are drawn at random. Each has few families anyway, and a corpus of so few runs would
/// lead nowhere.
constexpr bool allows_episodes(Strategy strategy) {
  return strategy == Strategy::mixed || strategy == Strategy::random;
}

struct Options {
  std::vector<harness::Scenario> profiles;  // Each profile gets about the same share of the work.
  /// The names of the profiles that the user has written. Each of them, and each of its [[fault]]
  /// tables, must be tested by some run. Of the other profiles, any one is enough.
  std::set<std::string> own_profiles{};
  /// The causes that are already known. They are counted, but not reported again.
  Tally inherited{};
  Strategy strategy = Strategy::mixed;
  Duration budget = 10min;  // Wall time, including the time spent in on_cause.
  std::uint64_t runs_max = UINT64_MAX;
  bool until_first = false;  // Whether to stop at the first failure.
  std::uint64_t seed = 1;
  HuntShard shard{};  // Hunts with different shard indexes make different runs.
  unsigned jobs = 1;
  std::string corpus;  // The corpus folder. If this is empty, the corpus is kept only in memory.
  /// Called for each failure that gets a row. Returns the command that replays it, if there is one.
  /// An error ends the hunt.
  std::function<Result<std::string>(const Attempt& failure)> on_failure = [](const Attempt&) {
    return Result<std::string>(std::string());
  };
  /// Called when a failure has a new cause. Changes to `cause` are kept in the tally. An error ends
  /// the hunt.
  std::function<Result<>(Cause& cause, const Attempt& failure)> on_cause =
      [](Cause&, const Attempt&) { return Result<>(); };
  /// Called for the first run without a verdict. An error ends the hunt.
  std::function<Result<>(const Attempt& attempt)> on_undecided = [](const Attempt&) {
    return Result<>();
  };
  /// Called as soon as a run has ended that has episodes or has taken seconds, in any order.
  std::function<void(const Attempt& attempt, const HuntOutcome& run)> on_long_run =
      [](const Attempt&, const HuntOutcome&) {};
  /// Called when a profile gets no more runs, because its servers have refused each one so far. The
  /// hunt ends if no profile is left.
  std::function<void(const Scenario& profile, const std::string& refusal)> on_given_up =
      [](const Scenario&, const std::string&) {};
  /// The hunt calls this after each round, and stops if it returns an error.
  std::function<Result<>(const Tally& tally)> on_progress = [](const Tally&) { return Result<>(); };
  /// Called several times a second. Returns whether to end the hunt now.
  std::function<bool()> stop = [] { return false; };
};

/// Requires: there is at least one profile, and problems_of() is empty for each. Errors: io_error,
/// from the corpus; resource_exhausted.
Result<Tally> hunt(const Options& options);

}  // namespace faultline::harness
