// The verdict on a drill, as text, as JSON and as a page. The history is checked in the same way as
// by `faultline check`, and the report ends with the command that repeats the check.
#pragma once

#include <nlohmann/json.hpp>
#include <string>

#include "cli/verify/drill.h"
#include "reports/conclusion.h"

namespace faultline::cli {

/// The target of the fault command in the history, and its lane on the page.
inline constexpr const char* cluster_lane = "cluster";

struct DrillReport {
  reports::Part part;
  std::string headline;
  std::string body;  // What follows the headline on a terminal.
  nlohmann::ordered_json json;
  std::string html;
  Result<> history_saved;
  bool has_loss = false;  // Also if no guarantee forbids it.
};

/// Saves the history with its guarantees, and checks it.
/// Requires: the load had started. Errors: invalid_argument: a --guarantee names something that is
/// not in the history.
Result<DrillReport> check_drill(const VerifyOptions& options, Drill drill);

}  // namespace faultline::cli
