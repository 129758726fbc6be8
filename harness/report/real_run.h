// A run with real servers cannot be made again. So it is recorded, explained and reported in one
// go, where a simulated run is repeated for each of these. It is neither shrunk nor experimented
// with.
#pragma once

#include <string>

#include "harness/run/run.h"
#include "harness/why/investigate.h"
#include "reports/html/summary.h"

namespace faultline::harness {

struct RealRun {
  RunResult result;
  reports::Summary summary;
  Result<> written;  // Of the artifact.
};

/// Runs the failure's seed in this process. Writes the artifact, unless `folder` is empty.
/// Requires: failure.scenario.real is set.
RealRun run_on_real_servers(Failure failure, const RunOptions& watching, const std::string& folder);

}  // namespace faultline::harness
