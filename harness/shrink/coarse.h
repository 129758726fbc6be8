// The first passes of the shrinker. They remove most faults in few runs, all with one seed:
//
//   1. the faults that the run never injected
//   2. whole kinds, such as all kills
//   3. whole families: the faults of one kind, at one request, with one error code
//   4. halves of the remaining faults, in the order of time, down to single faults
//
// Passes 2 to 4 are adaptive group testing: a group that cannot be removed is split in two. If a
// failure needs k of n faults, a pass takes at most about 2k * log2(n / k) + 2k runs.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <vector>

#include "harness/scenario/scenario.h"

namespace faultline::harness {

/// The passes end after so many runs, however many faults are left.
inline constexpr std::size_t coarse_runs_max = 96;

/// Runs the scenarios, and goes on with the first one that fails. Returns: its index.
using TakeFirstFailing = std::function<std::optional<std::size_t>(std::vector<Scenario> smaller)>;

/// `unfired` has indices into the faults. Requires: `scenario` was sampled, and fails.
void remove_faults_coarsely(Scenario scenario, const std::vector<std::size_t>& unfired,
                            const TakeFirstFailing& take);

}  // namespace faultline::harness
