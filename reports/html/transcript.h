// Builds two HTML tables for the report on an unmodified program. One shows the program's requests
// next to its printed output. The other lists the records that it failed to write. The functions
// return the table rows, or an empty string for a run without a program.
#pragma once

#include <span>
#include <string>

#include "reports/html/diagram.h"

namespace faultline::reports {

/// Returns the requests and output lines around each event of the causal `chain`, interleaved with
/// the chain's faults.
std::string transcript_html(const Diagram& diagram, std::span<const Cause> chain);

std::string missing_records_html(const Diagram& diagram);

}  // namespace faultline::reports
