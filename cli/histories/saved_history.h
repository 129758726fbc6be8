// Checks the history that a run has saved. Its file says what to check, and options only add to it.
#pragma once

#include "checkers/clients/history_file.h"
#include "cli/histories/check_report.h"

namespace faultline::cli {

/// Fills in the verdict, and what was and was not checked.
/// Errors: invalid_argument for an option that does not fit; malformed.
Result<> check_saved_history(checkers::HistoryFile file, const FileTask& task,
                             const linearizability::Options& search, CheckOutcome& outcome);

}  // namespace faultline::cli
