// Formats an explanation for a terminal: the table of parts, the curve as a bar chart, and the
// causal chain.
#pragma once

#include <string>
#include <string_view>

#include "reports/explanation.h"

namespace faultline::reports {

/// Formats the causal chain: one line for each link, with its time. The history of a program's
/// record, its stack trace and the fix follow. A chain that would have more than `lines_max` lines
/// loses links in its middle. It keeps the steps that did the damage, those that are needed, the
/// first fault, and a program's faults and its first error.
std::string chain_text(const Explanation& explanation, std::size_t lines_max = SIZE_MAX);
/// The two parts of chain_text(): up to the stack trace, and from there on.
std::string causes_text(const Explanation& explanation, std::size_t lines_max = SIZE_MAX);
std::string stack_and_fix_text(const Explanation& explanation);
/// If the two steps at the first difference begin alike for too long to see it, returns "..." and
/// the rest of the run's step. Otherwise returns an empty string.
std::string hidden_difference(const RecordHistory& history);
/// Returns text such as "app.py:21 in main: consumer.commit(order)".
std::string frame_text(const StackFrame& frame);
/// Returns text such as "3 lost: it committed ...".
std::string group_text(const CauseGroup& group);
/// The lines with which chain_text() ends; empty if there is no fix.
std::string fix_text(const std::string& fix);
/// Formats the results of the experiments, followed by the causal chain.
std::string explanation_text(const Explanation& explanation);

/// Returns a text such as "3.887 s". The time is truncated, as in events.txt, so that a search for
/// these digits finds the event there.
std::string instant_text(Duration at);

/// Returns a text such as "necessary" or "cannot tell".
std::string_view need_text(PartExperiment::Need need);
/// Describes how often the whole scenario fails, which is the baseline for the table of parts.
/// Returns an empty string if there is no table.
std::string baseline_text(const Explanation& explanation);

}  // namespace faultline::reports
