// Draws the events around a finding as a Graphviz diagram.
//
// A picture of a whole run is unreadable, and overloads the visualisers of other checkers. So only
// a scene is drawn: the witness's operations, and as much else as the scene's limits allow.
#pragma once

#include <string>

#include "reports/scene.h"

namespace faultline::reports {

/// Returns a space-time diagram of `finding` in DOT, for `dot -Tsvg`. Time runs downwards. There is
/// a lane for each client, each target of a fault and each server with an event. Operations and
/// faults are boxes from their start to their end. The witness's boxes are highlighted, in red if
/// the finding is a failure. A finding without a witness gets its own box at its detection time.
std::string spacetime_dot(const checkers::LogHistory& history, const checkers::Finding& finding,
                          std::span<const checkers::RunEvent> events = {},
                          const SceneLimits& limits = {});

}  // namespace faultline::reports
