// The artifact of a failing run: everything it takes to see it, repeat it and change it, in one folder. docs/testing/reports.md
// lists the files.
#pragma once

#include <string>

#include "base/result.h"
#include "harness/why/investigate.h"
#include "harness/why/run_record.h"
#include "sim/trace_log.h"

namespace faultline::harness {

/// prepare_folder() with the names of an artifact's files.
Result<> prepare_artifact_folder(const std::string& folder);

/// The last stage of investigate(). It repeats the run of `record` in a process of its own, and writes into `folder`, which is
/// made if it does not exist. The artifact of a crash has the events up to there and the last words. Errors: io_error,
/// already_exists, resource_exhausted.
Result<> write_artifact(const std::string& folder, const Failure& failure, const RunRecord& record);

/// Every event, a line each. Errors: io_error.
Result<> write_trace(const std::string& path, const sim::RunLog& trace);

}  // namespace faultline::harness
