// Finds which parts of a scenario are necessary for its failure, by removing each fault, setting
// and client in turn.
//
// If the scenario rarely fails anyway, a few passing runs after a removal prove little. So the
// unchanged scenario is measured first, with more runs for a rarer failure. A part counts as
// necessary only if Fisher's exact test rules out chance.
//
// Removing single parts misses causes that can replace each other: either of two power losses may
// be enough. So the parts that could be removed singly are then removed together. If the failure
// disappears, each part is restored in turn to see which part brings the failure back.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "harness/scenario/scenario.h"
#include "reports/explanation.h"

namespace faultline::harness {

/// Measures how often a valid scenario fails with `count` sets of random streams, numbered from
/// `first`. Set 0 belongs to the original run. Returns nullopt if time has run out.
using MeasureOdds = std::function<std::optional<reports::Odds>(
    const Scenario& scenario, std::uint32_t first, std::uint32_t count)>;

struct PartExperiments {
  reports::Odds whole{};
  std::vector<reports::PartExperiment> parts{};
};

/// `batch` is the minimum number of runs per scenario. A part is not listed if the scenario is
/// invalid without it, or if no time was left for it. Requires: `scenario` was sampled.
PartExperiments try_parts(const Scenario& scenario, std::uint32_t batch,
                          const MeasureOdds& measure);

/// Assuming that a part makes no difference, returns the probability that all `whole.failed`
/// failures occur in the runs with the part, and none in `runs_without` further runs. This is the
/// one-sided p-value of Fisher's exact test.
double chance_of_none(reports::Odds whole, std::uint32_t runs_without);

}  // namespace faultline::harness
