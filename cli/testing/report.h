// `faultline report`: writes one failure in the requested format, or the index of a folder of
// failures.
#pragma once

#include <string>

#include "cli/testing/failure_input.h"
#include "reports/exit_code.h"

namespace faultline::cli {

struct ReportOptions {
  FailureArgument failure;
  /// One of html, text, json, junit, svg, github. If empty, the extension of `out` decides. Without
  /// a known extension, the default is text, or html for an index.
  std::string format;
  std::string out;  // The output file. An empty name means stdout.
};

ExitCode report(const ReportOptions& options);

}  // namespace faultline::cli
