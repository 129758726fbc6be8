// Formats verdicts for a terminal: the findings with their witnesses, and a summary of what the run
// has tested.
//
// The output is plain ASCII, wrapped at 100 columns where possible. Colours are left to the caller,
// which knows the terminal's capabilities.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history.h"
#include "checkers/verdict.h"
#include "reports/row.h"

namespace faultline::reports {

/// The rows of vacuity_rows() that count the operations, and the history's intervals of faults.
inline constexpr std::string_view operations_label = "operations";
inline constexpr std::string_view faults_label = "faults";

/// Returns at most `count` of the names, as in "a, b and 3 more".
std::string first_names(std::span<const std::string> names, std::size_t count);

/// Formats the rows in two columns. A long text wraps to the next line.
std::string rows_text(std::span<const Row> rows);

/// Formats the first finding of each broken rule: its text, the rule, one line for each operation
/// of its witness, and the number of further findings.
///
/// `history` is the checked history, or nullptr for findings whose witnesses are not in a history.
std::string findings_text(const checkers::Verdict& verdict, const checkers::LogHistory* history);
/// Like findings_text(), but passes each text that may quote the history through printable().
std::string printable_findings_text(const checkers::Verdict& verdict,
                                    const checkers::LogHistory* history);

/// Returns rows that summarise how much the run has tested.
std::vector<Row> vacuity_rows(const checkers::Vacuity& vacuity, const checkers::Impact& impact);

/// Returns the row that says whether a log was linearizable. `gaps` has a reason for each partition
/// that was not checked in full.
Row linearizability_row(std::uint64_t operations, std::span<const checkers::AnomalyCount> found,
                        std::span<const std::string> gaps, const checkers::Impact& impact);

}  // namespace faultline::reports
