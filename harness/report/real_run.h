// A run with real servers cannot be made again. So it is recorded, explained and reported in one
// go, where a simulated run is repeated for each of these. It is neither shrunk nor experimented
// with.
#pragma once

#include <string>

#include "harness/run/run.h"
#include "harness/why/investigate.h"
#include "reports/html/summary.h"

namespace faultline::harness {

/// Returns false for a scenario with real servers, or with a program that runs in real time.
bool can_replay(const Scenario& scenario);

struct RealRun {
  RunResult result;
  reports::Summary summary;
  Result<std::string> folder;  // Of the artifact. It is empty if none was needed.
};

/// Runs the failure's seed in this process. Writes the artifact into the folder `name` in `out`, or
/// beside it if that has the evidence of another run (evidence_folder.h). If `out` is empty, only a
/// run with a finding or a loss and without a driver gets an artifact, in run-report. Both names
/// are read after the run, so its driver may set them.
RealRun run_on_real_servers(Failure failure, const RunOptions& watching, const std::string& out,
                            const std::string& name);

/// Writes the history and the logs of a failed run, which has kept its trace, into a new folder in
/// run-report. Returns: that folder. Errors: io_error, already_exists.
Result<std::string> keep_history_and_logs(const RunResult& result);

}  // namespace faultline::harness
