// A diagram as the page's script reads it. Its size is bounded: of each list it holds what is nearest to the decisive instants,
// and the plots stand for the rest. Times are seconds.
#pragma once

#include <span>
#include <string>

#include "reports/page/diagram.h"

namespace faultline::reports {

/// JSON that can stand inside a script element: it has no '<'.
std::string script_json(std::string_view json);

/// At most some 3 MB, as of script_json().
std::string diagram_json(const Diagram& diagram, std::span<const Cause> chain);

}  // namespace faultline::reports
