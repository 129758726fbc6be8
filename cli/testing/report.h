// `faultline report`: one failure in the format that its reader needs, or the index of a folder of them.
#pragma once

#include <string>

#include "cli/testing/failure_input.h"
#include "reports/exit_code.h"

namespace faultline::cli {

struct ReportOptions {
  FailureArgument failure;
  std::string format;  // html, text, json, junit, svg, github; empty: by the ending of `out`, else text, and html for an index
  std::string out;     // file; empty: stdout
};

ExitCode report(const ReportOptions& options);

}  // namespace faultline::cli
