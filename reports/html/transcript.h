// Builds the parts of the report on an unmodified program: its requests next to its printed output,
// the differences in its output, the history of a record, and a stack trace. The functions return
// an empty string for a run without a program.
#pragma once

#include <span>
#include <string>

#include "reports/html/diagram.h"

namespace faultline::reports {

/// Returns the requests and output lines around each event of the causal `chain`, interleaved with
/// the chain's faults.
std::string transcript_html(const Diagram& diagram, std::span<const Cause> chain);

std::string output_changes_html(const Diagram& diagram);
std::string history_html(const std::optional<RecordHistory>& known);
std::string stack_html(const std::optional<StackTrace>& stack);
std::string threads_html(std::span<const StackTrace> threads);
/// Returns a section for each group but the first, which the rest of the page describes.
std::string further_groups_html(std::span<const CauseGroup> groups);

}  // namespace faultline::reports
