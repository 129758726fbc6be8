// The artifact of a failing run is one folder with everything needed to view, repeat and change the
// run. docs/guides/testing/reports.md lists the files.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "harness/report/run_diagram.h"
#include "harness/why/investigate.h"
#include "harness/why/run_record.h"
#include "sim/trace_log.h"

namespace faultline::harness {

/// Calls prepare_folder() with the names of an artifact's files.
Result<> prepare_artifact_folder(const std::string& folder);

/// Returns the files of an artifact that Faultline has written into `folder`, relative to it.
std::vector<std::filesystem::path> artifact_files(const std::filesystem::path& folder);
/// Deletes those files, and leaves the user's.
void remove_artifact(const std::filesystem::path& folder);

/// The last stage of investigate(). Repeats the run of `record` in a separate process, and writes
/// into `folder`, which is created if it does not exist. The artifact of a crash has the events up
/// to the crash and the last output on stderr.
/// Returns: the hash of the repeated run, unless it has crashed.
/// Errors: io_error, already_exists, resource_exhausted.
Result<std::optional<std::uint64_t>> write_artifact(const std::string& folder,
                                                    const Failure& failure,
                                                    const RunRecord& record);

/// Like write_artifact(), for a run that has been made already.
Result<> write_artifact_of(const std::string& folder, const Failure& failure,
                           const RunRecord& record, const SampledRun& run);

/// Writes only the history, the logs and the programs' files of an artifact. Errors: io_error,
/// already_exists.
Result<> write_history_and_logs(const std::string& folder, const RunResult& result);

/// Writes every event, one per line. Errors: io_error.
Result<> write_trace(const std::string& path, const sim::RunLog& trace);

}  // namespace faultline::harness
