// `faultline why`: shrinks a failure, makes experiments with it, and tells the chain of events that led to it
// (docs/testing/why.md).
#pragma once

#include <cstdint>
#include <string>

#include "cli/testing/failure_input.h"
#include "reports/exit_code.h"

namespace faultline::cli {

struct WhyOptions {
  FailureArgument failure{};
  std::string rule{};
  std::string out{};  // folder for the report; empty: none
  bool no_shrink = false;
  std::int64_t budget_ns = 120'000'000'000;
  std::uint32_t branches = 16;
  unsigned jobs = 1;
  bool json = false;
};

ExitCode why(const WhyOptions& options);

/// harness::investigate() with its progress on stderr. Ctrl-C ends it with what is known; 0 jobs are one per core.
Result<harness::Failure> investigate_in_terminal(harness::Failure failure, harness::InvestigateOptions options);

/// An empty line and System::conditions(); nothing if there are none.
std::string conditions_text(const harness::Scenario& scenario);

/// Where the failure comes from, and what is left in its scenario; empty if it was not shrunk.
std::string origin_text(const harness::Failure& failure);
/// The keys of report.json that say what was run and why it failed.
std::string explained_json(const harness::Failure& failure);

}  // namespace faultline::cli
