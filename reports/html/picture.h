// Draws the timeline of a failure as a picture that needs no script, for mail previews, tickets and
// slides.
//
// Time runs down, with a row for each link of the chain, each offending operation and the
// milestones between them. Every row has its sentence beside it, so no label can hide another.
#pragma once

#include <span>
#include <string>

#include "reports/html/diagram.h"

namespace faultline::reports {

/// Formats a time as "1.033 s", or as "event 17" if the diagram has no clock.
std::string moment_text(const Diagram& diagram, Time at);

/// Returns an SVG document with its own light and dark colours.
std::string picture_svg(const Diagram& diagram, std::span<const Cause> chain);

}  // namespace faultline::reports
