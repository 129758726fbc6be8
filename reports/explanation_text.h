// Formats an explanation for a terminal: the table of parts, the curve as a bar chart, and the
// causal chain.
#pragma once

#include <string>
#include <string_view>

#include "reports/explanation.h"

namespace faultline::reports {

/// Formats the causal chain: one line for each link, with its time.
std::string chain_text(const Explanation& explanation);
/// The lines with which chain_text() ends; empty if there is no fix.
std::string fix_text(const std::string& fix);
/// Formats the results of the experiments, followed by the causal chain.
std::string explanation_text(const Explanation& explanation);

/// Returns a text such as "necessary" or "cannot tell".
std::string_view need_text(PartExperiment::Need need);
/// Describes how often the whole scenario fails, which is the baseline for the table of parts.
/// Returns an empty string if there is no table.
std::string baseline_text(const Explanation& explanation);

}  // namespace faultline::reports
