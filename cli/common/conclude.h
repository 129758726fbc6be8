// How every command with a verdict ends: its reports::Conclusion becomes the JUnit file, the GitHub
// annotations, the output on stdout and the exit status.
#pragma once

#include <cstdio>
#include <functional>
#include <string>

#include "cli/common/ci_output.h"
#include "reports/conclusion.h"
#include "reports/exit_code.h"

namespace faultline::cli {

/// Call this before the work. It does what prepare_ci() does, and makes a closed stdout an error
/// of the write in place of a fatal signal.
bool prepare_conclusion(const CiOptions& options);

/// Returns the headline. Its text up to the first colon is coloured: red for a failure, yellow for
/// an interruption or if `warns` is set, and otherwise green.
std::string headline_for(std::FILE* to, const reports::Conclusion& conclusion, bool warns = false);

/// Writes the JUnit file, calls `print` for the text or the JSON, and returns the exit status.
/// Write all other outputs first, and record them in `conclusion`. `print` must take its verdict
/// from its argument, which also knows whether the JUnit file was written.
ExitCode conclude(reports::Conclusion conclusion, const CiOptions& options,
                  const std::string& suite, double seconds,
                  const std::function<void(const reports::Conclusion&)>& print);

}  // namespace faultline::cli
