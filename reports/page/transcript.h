// The parts of a page about an unmodified program: its requests beside its printed lines, and the
// records that it has not written. Both are rows of a table in plain HTML, and are empty for any
// other run.
#pragma once

#include <span>
#include <string>

#include "reports/page/diagram.h"

namespace faultline::reports {

/// The requests and lines that are nearest in time to the links of the chain, with the faults of
/// the chain between them.
std::string transcript_html(const Diagram& diagram, std::span<const Cause> chain);

std::string missing_records_html(const Diagram& diagram);

}  // namespace faultline::reports
