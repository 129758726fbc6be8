// Converts a report for other viewers. Both formats are made from the data in report.html, so they
// have what the page has: of a long run, the part around the failure.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"

namespace faultline::reports {

/// Returns a Graphviz graph with a column for each node, and the steps of the causal chain from top
/// to bottom. A run without a chain shows its faults and elections. Errors: malformed.
Result<std::string> dot_of_report(std::string_view page);

/// Returns the run in the Trace Event Format, which Perfetto and chrome://tracing open. Each node
/// is a process, with its operations, faults and messages, and counters for its logs. Errors:
/// malformed.
Result<std::string> trace_of_report(std::string_view page);

}  // namespace faultline::reports
