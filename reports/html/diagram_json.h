// A diagram as JSON for the page's script. The size is bounded: each list keeps only the items
// nearest to the decisive instants, and the plots summarise the rest. Times are in seconds.
#pragma once

#include <span>
#include <string>

#include "reports/html/diagram.h"

namespace faultline::reports {

/// Escapes every '<' in `json`, so that it can be embedded in a script element.
std::string script_json(std::string_view json);

/// Returns at most about 3 MB of JSON, escaped as by script_json().
std::string diagram_json(const Diagram& diagram, std::span<const Cause> chain);

}  // namespace faultline::reports
