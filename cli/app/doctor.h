// `faultline doctor`: whether this machine lets Faultline run other people's programs.
#pragma once

#include "reports/exit_code.h"

namespace faultline::cli {

ExitCode doctor(bool as_json);

}  // namespace faultline::cli
