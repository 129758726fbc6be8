// Verdicts for a terminal: the findings in prose with their witnesses, what the run has tested.
//
// Plain ASCII, at most 100 columns where the material allows it, no colours: the caller knows what its terminal can do.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "checkers/history.h"
#include "checkers/verdict.h"
#include "reports/row.h"

namespace faultline::reports {

/// Two columns; a long text goes on in the next line.
std::string rows_text(std::span<const Row> rows);

/// Of each rule that is broken the first finding: its text, the rule, the operations of its witness, one a line, and how many
/// more there are.
///
/// `history`: the one that was judged; nullptr for findings whose witnesses are not in a history.
std::string findings_text(const checkers::Verdict& verdict, const checkers::LogHistory* history);

/// What the run has tested, a row per subject.
std::vector<Row> vacuity_rows(const checkers::Vacuity& vacuity);
std::string vacuity_text(const checkers::Vacuity& vacuity);

}  // namespace faultline::reports
