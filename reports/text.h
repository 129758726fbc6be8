// Verdicts for a terminal: the findings in prose with their witnesses, what the run has tested.
//
// Plain ASCII, at most 100 columns where the material allows it, no colours: the caller knows what
// its terminal can do.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "checkers/history.h"
#include "checkers/verdict.h"
#include "reports/row.h"

namespace faultline::reports {

/// Formats the rows in two columns. A long text wraps to the next line.
std::string rows_text(std::span<const Row> rows);

/// Formats the first finding of each broken rule: its text, the rule, one line for each operation
/// of its witness, and the number of further findings.
///
/// `history` is the checked history, or nullptr for findings whose witnesses are not in a history.
std::string findings_text(const checkers::Verdict& verdict, const checkers::LogHistory* history);

/// What the run has tested, a row per subject.
std::vector<Row> vacuity_rows(const checkers::Vacuity& vacuity);
std::string vacuity_text(const checkers::Vacuity& vacuity);

}  // namespace faultline::reports
