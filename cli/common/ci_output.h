// --junit and --github, for every subcommand that has them. Guide: docs/testing/ci.md.
#pragma once

#include <span>
#include <string>

#include "reports/exit_code.h"
#include "reports/page/ci.h"

namespace faultline::cli {

struct CiOptions {
  std::string junit;    // file; empty: none
  bool github = false;  // annotations on stderr, so that stdout stays what scripts expect
};

/// Empties the JUnit file before the work, so that a job that is killed leaves no old verdict. Returns: whether that was
/// possible.
bool prepare_ci(const CiOptions& options);

/// Returns: `verdict`; internal if the file could not be written.
ExitCode tell_ci(const CiOptions& options, const std::string& suite, std::span<const reports::TestCase> cases, double seconds,
                 ExitCode verdict);

}  // namespace faultline::cli
