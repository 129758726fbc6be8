// Whether the options of `faultline check` fit the kind of a history. An option that could change nothing is a mistake.
#pragma once

#include "base/result.h"
#include "checkers/formats/workload.h"
#include "cli/histories/check_file.h"

namespace faultline::cli {

/// Errors: invalid_argument, with the option and what it is for.
Result<> check_fit(const FileTask& task, const formats::Workload& workload);

}  // namespace faultline::cli
