// Checks that the options of `faultline check` apply to the kind of history. An option that can
// have no effect is an error.
#pragma once

#include "base/result.h"
#include "checkers/formats/workload.h"
#include "cli/histories/check_file.h"

namespace faultline::cli {

/// Errors: invalid_argument, with the option and what it is for.
Result<> check_fit(const FileTask& task, const formats::Workload& workload);

}  // namespace faultline::cli
