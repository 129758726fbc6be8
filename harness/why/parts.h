// Which parts of a scenario its failure needs: each fault, setting and client is left out in turn.
//
// That no run fails without a part proves little if the whole scenario seldom fails. So the whole is measured first, with more
// runs the rarer its failure is, and a part is called necessary only if Fisher's exact test rules out chance.
//
// Leaving out single parts misses causes that stand in for each other: of two power losses either may do. So the parts that could
// go one by one are then left out together, and where the failure goes with them, each is put back to see which brings it back.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "harness/scenario/scenario.h"
#include "reports/explanation.h"

namespace faultline::harness {

/// How often a valid scenario fails with `count` sets of random streams, numbered from `first` on. Number 0 is the set of the run
/// that is explained. Returns: nothing if time has run out.
using MeasureOdds =
    std::function<std::optional<reports::Odds>(const Scenario& scenario, std::uint32_t first, std::uint32_t count)>;

struct PartExperiments {
  reports::Odds whole{};
  std::vector<reports::PartExperiment> parts{};
};

/// `batch`: the least number of runs of each scenario. A part without which the scenario is invalid is not listed, nor is one for
/// which no time was left. Requires: `scenario` was drawn.
PartExperiments try_parts(const Scenario& scenario, std::uint32_t batch, const MeasureOdds& measure);

/// If a part made no difference, how likely would it be that all of `whole.failed` fell on the runs with it, and none on
/// `runs_without` more runs? This is the one-sided p-value of Fisher's exact test.
double chance_of_none(reports::Odds whole, std::uint32_t runs_without);

}  // namespace faultline::harness
