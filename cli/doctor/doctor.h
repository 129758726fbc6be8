// `faultline doctor` checks whether this machine lets Faultline run external programs.
#pragma once

#include "reports/exit_code.h"

namespace faultline::cli {

ExitCode doctor(bool as_json);

}  // namespace faultline::cli
