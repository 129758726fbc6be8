// Runs a command of the user as a filter: it gets a text on stdin, and its output is collected. The
// command runs on the real machine, in real time, and without isolation.
#pragma once

#include <string>
#include <string_view>

#include "sim/process/machine.h"

namespace faultline::sim::process {

struct Filtered {
  Exit exit;
  std::string output;  // The whole lines in its first megabyte.
  std::string errors;  // Its last kilobytes.
};

/// Blocks until the command has ended and its stdout is closed, and then kills whatever it has left
/// running. Errors: not_found; timed_out; resource_exhausted. The detail is a message for the user.
Result<Filtered> run_filter(const Command& command, std::string_view input, Duration timeout);

}  // namespace faultline::sim::process
