// The verdict on a drill, as text, as JSON and as a page. The history is judged as `faultline check` judges it, and the report
// ends with the command that does so again.
#pragma once

#include <string>

#include "cli/verify/drill.h"
#include "reports/exit_code.h"

namespace faultline::cli {

/// The target of the fault command in the history, and its lane on the page.
inline constexpr const char* cluster_lane = "cluster";

struct DrillReport {
  ExitCode code = ExitCode::ok;
  std::string text;  // for a terminal
  std::string json;  // one object
  std::string page;
};

/// Requires: the load had started. Errors: invalid_argument: a --guarantee names what the history does not have.
Result<DrillReport> judge_drill(const VerifyOptions& options, Drill drill);

}  // namespace faultline::cli
