// Checks that the options of `faultline check` apply to the kind of history. An option that can
// have no effect is an error.
#pragma once

#include "base/result.h"
#include "checkers/formats/workload.h"
#include "cli/histories/check_file.h"

namespace faultline::cli {

/// Errors: invalid_argument if an option does not apply to `workload`. The detail names the option
/// and explains where it applies.
Result<> check_fit(const FileTask& task, const formats::Workload& workload);

/// Errors: invalid_argument, if `task` has an option that only a log or only transactions over
/// several keys take, and the history is none.
Result<> check_options_of_kinds(const FileTask& task, bool is_log, bool has_transactions);

}  // namespace faultline::cli
