// The trails of records as JSON for web/lookup.js. If they do not all fit, the JSON has those
// nearest to the failure, and counts the others.
#pragma once

#include <cstddef>
#include <span>
#include <string>

#include "reports/explanation.h"
#include "reports/html/diagram.h"

namespace faultline::reports {

/// Returns text for a script element, whose rows and their texts take at most `bytes` bytes. Steps
/// after the end of the diagram are left out.
std::string trails_json(const Diagram& diagram, std::span<const Cause> chain, std::size_t bytes);

}  // namespace faultline::reports
