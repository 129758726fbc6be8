// Prints the events around a finding for a terminal, as lines of text in chronological order.
#pragma once

#include <string>

#include "reports/scene.h"

namespace faultline::reports {

/// One line: "   1.500000 s    broker-1: control.active term=3".
std::string event_line(const checkers::RunEvent& event);

/// Returns the timeline, with '>' marking the witness's operations and '!' marking faults. A
/// finding without a witness gets its own '>' line at its detection time.
std::string timeline_text(const checkers::LogHistory& history, const checkers::Finding& finding,
                          std::span<const checkers::RunEvent> events = {},
                          const SceneLimits& limits = {});

}  // namespace faultline::reports
