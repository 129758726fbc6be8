// A diagram as JSON for the page's script. The size is bounded: each list keeps only the items
// nearest to the decisive instants, and the plots summarise the rest. Times are in seconds.
#pragma once

#include <span>
#include <string>

#include "reports/html/diagram.h"

namespace faultline::reports {

/// Escapes every '<' in `json`, so that it can be embedded in a script element.
std::string script_json(std::string_view json);

/// Completes the contents of the messages that are nearest to `recorded_around`, until they fill a
/// page, and removes the other messages. It changes nothing unless a decoder has deferred its work.
void complete_nearest_messages(Diagram& diagram);

/// Returns at most about 4 MB of JSON, escaped as by script_json(). Its list "omitted" has a
/// sentence for each thing that is left out.
std::string diagram_json(const Diagram& diagram, std::span<const Cause> chain);

}  // namespace faultline::reports
