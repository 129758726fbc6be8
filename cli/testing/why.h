// `faultline why`: shrinks a failure, runs experiments on it, and reports the chain of events that
// led to it (docs/guides/testing/causes.md).
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "cli/common/ci_output.h"
#include "cli/testing/failure_input.h"
#include "reports/exit_code.h"

namespace faultline::cli {

struct WhyOptions {
  FailureArgument failure{};
  std::string rule{};
  std::string out{};  // The folder for the report. If this is empty, no report is written.
  bool no_shrink = false;
  std::int64_t budget_ns = 120'000'000'000;
  std::uint32_t branches = 16;
  unsigned jobs = 1;
  bool json = false;
  CiOptions ci{};
};

ExitCode why(const WhyOptions& options);

/// Runs harness::investigate() and shows its progress on stderr. Ctrl-C stops it and returns the
/// results so far. A job count of 0 means one job per core.
Result<harness::Failure> investigate_in_terminal(harness::Failure failure,
                                                 harness::InvestigateOptions options);

/// Returns an empty line followed by Reporting::conditions(), or nothing if there are no
/// conditions.
std::string conditions_text(const harness::Scenario& scenario);

/// Describes the failure's origin and lists the parts of its scenario that survived shrinking. The
/// text is empty if the failure was not shrunk.
std::string origin_text(const harness::Failure& failure);
/// Returns the keys of report.json that say what was run and why it failed.
nlohmann::ordered_json explained_json(const harness::Failure& failure);

}  // namespace faultline::cli
