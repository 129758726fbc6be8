// Implements the --junit and --github options. See docs/guides/testing/ci.md.
#pragma once

#include <span>
#include <string>

#include "reports/exit_code.h"
#include "reports/html/ci.h"

namespace faultline::cli {

struct CiOptions {
  std::string junit;  // The path of the JUnit file, or empty to write no file.
  /// If true, GitHub annotations are printed. They go to stderr, so that scripts see the usual
  /// stdout.
  bool github = false;
};

/// Empties the JUnit file before the command runs, so that a killed job leaves no stale verdict.
/// Returns false if the file cannot be written.
bool prepare_ci(const CiOptions& options);

/// Writes the JUnit file ahead of tell_ci(), for a job that is killed before that.
void save_verdict_early(const CiOptions& options, const std::string& suite,
                        std::span<const reports::TestCase> cases, double seconds);

/// Writes the requested GitHub annotations and JUnit file. Returns `verdict`, or `internal` if the
/// file could not be written.
ExitCode tell_ci(const CiOptions& options, const std::string& suite,
                 std::span<const reports::TestCase> cases, double seconds, ExitCode verdict);

}  // namespace faultline::cli
