// Builds a report's text summary of one run.
#pragma once

#include <string>

#include "harness/run/run.h"
#include "harness/why/investigate.h"
#include "reports/html/summary.h"

namespace faultline::harness {

/// Returns the finding that the report is about. If nothing failed, returns a tolerated loss, or
/// else an empty finding.
checkers::Finding finding_to_report(const Failure& failure, const harness::RunResult& result);

reports::Summary summary_of(const Failure& failure, const harness::RunResult& result);

/// Summarises a run whose process died. `how` is a text such as "killed by signal 6". `words` is
/// what the process wrote to stderr.
reports::Summary summary_of_crash(const Failure& failure, const std::string& how,
                                  const std::string& words);

}  // namespace faultline::harness
