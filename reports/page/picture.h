// Draws the timeline of a failure as a picture that needs no script, for mail previews, tickets and
// slides.
//
// Time runs down, with a row for each link of the chain, each offending operation and the milestones between them. Every row has
// its sentence beside it, so no label can hide another.
#pragma once

#include <span>
#include <string>

#include "reports/page/diagram.h"

namespace faultline::reports {

/// "1.033 s"; "event 17" without a clock.
std::string moment_text(const Diagram& diagram, Time at);

/// An SVG document with its own colours, light and dark.
std::string picture_svg(const Diagram& diagram, std::span<const Cause> chain);

}  // namespace faultline::reports
