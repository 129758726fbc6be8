// Which parts of a scenario its failure needs: each fault, setting and client is left out in turn.
//
// That alone misses causes that stand in for each other: of two power losses either may do. So the parts that could go one by one
// are then left out together, and where the failure goes with them, each is put back to see which brings it back.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "harness/scenario/scenario.h"
#include "reports/explanation.h"

namespace faultline::harness {

/// How often a valid scenario fails; nothing if time has run out.
using MeasureOdds = std::function<std::optional<reports::Odds>(const harness::Scenario& scenario)>;

/// A part without which the scenario is invalid is not listed, nor is one for which time ran out. Requires: `scenario` was drawn.
std::vector<reports::PartTrial> try_parts(const harness::Scenario& scenario, const MeasureOdds& measure);

}  // namespace faultline::harness
