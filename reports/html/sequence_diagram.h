// Draws the steps of entities as sequence diagrams: a lifeline for each node, and time downwards.
#pragma once

#include <span>

#include "reports/explanation.h"

namespace faultline::reports {

/// Returns a figure for each sequence. All have the same lifelines, so that they can be compared.
std::string sequences_html(std::span<const Sequence> sequences);

}  // namespace faultline::reports
