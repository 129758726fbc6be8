// A manifest lists the expected results for the histories beside it. The corpus in checkers/corpus
// has a manifest, and any other collection may have one.
//
//     {"format": "faultline-corpus", "version": 1, "histories": [
//       {"file": "log-lost-write.jsonl", "check": "log", "verdict": "invalid",
//        "anomalies": ["lost-write"], "about": "..."}]}
//
// "check" is log, elle-list-append, elle-register or a name of --model (model:log for the model of
// that name).
// "format", "consistency", "initial" and the lists "tolerate" and "guarantee" are optional. They
// have the same meaning as the command-line options. Every entry of "anomalies" must be reported as
// a failure.
#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "cli/histories/check_file.h"

namespace faultline::cli {

struct Expectation {
  FileReport::Outcome outcome = FileReport::Outcome::valid;
  std::vector<std::string> anomalies;
};

struct ManifestEntry {
  /// The task from the manifest. The limits and requirements come from the command line.
  FileTask task;
  Expectation expected;
};

/// Errors: not_found, malformed. The error message names the file.
Result<std::vector<ManifestEntry>> read_manifest(const std::string& path);

/// Describes how `report` differs from `expected`, or returns an empty string if it matches.
std::string mismatch(const Expectation& expected, const FileReport& report);

}  // namespace faultline::cli
