// The artifact of a failing run: everything it takes to see it, repeat it and change it, in one folder. docs/testing/reports.md
// lists the files.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "harness/scenario/scenario.h"
#include "harness/shrink/shrink.h"
#include "reports/explanation.h"
#include "sim/trace_log.h"

namespace faultline::harness {

/// One run, and what is known about it so far.
struct Failure {
  harness::Scenario scenario{};
  std::uint64_t seed = 1;
  std::string rule{};                   // to report on; empty: the worst that is not expected, or else the expected one
  std::string program = "faultline";    // as it was called
  std::string command{};                // repeats the failure; if empty, the report names `run report.html`
  std::vector<std::string> settings{};  // of the command line, which `scenario` has already
  std::string origin{};                 // in a sentence
  std::vector<std::string> needs{};
  reports::Explanation explanation{};
  std::optional<checkers::Harm> harm_as_found{};  // of the run from which this one was shrunk
  // Only a failure that was read from a page has the following.
  std::string folder{};  // of the artifact; empty for a page by itself
  std::string build{};
  std::string hash{};
};

/// The failure that `found` was shrunk to.
Failure failure_of(const Shrunk& shrunk, const reports::Explanation& explanation, const Failure& found);

/// Repeats the run in a process of its own and writes into `folder`, which is made if it does not exist. If that process dies,
/// the artifact has the events up to there and its last words. Errors: io_error, resource_exhausted.
Result<> write_artifact(const std::string& folder, const Failure& failure);

/// Every event, a line each, after `head`. Errors: io_error.
Result<> write_trace(const std::string& path, const sim::RunLog& trace, const std::string& head = {});

}  // namespace faultline::harness
