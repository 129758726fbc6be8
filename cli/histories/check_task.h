// Turns the options of `faultline check` into the task that all its files have in common.
#pragma once

#include "base/result.h"
#include "cli/histories/check.h"
#include "cli/histories/check_file.h"

namespace faultline::cli {

/// The result has no paths. Errors: invalid_argument, with the option and the fix.
Result<FileTask> common_task(const CheckOptions& options);

}  // namespace faultline::cli
