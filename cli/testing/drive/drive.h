// `faultline drive`: performs the steps that another program chooses, over JSON lines on stdin and
// stdout. docs/reference/steps.md has the protocol.
#pragma once

#include <cstdint>

#include "cli/testing/run.h"

namespace faultline::cli {

struct DriveOptions {
  RunOptions run;  // Only its program, its changes to the scenario and `real` apply.
  std::int64_t hang_after_ns = 20'000'000'000;
};

ExitCode drive(const DriveOptions& options);

}  // namespace faultline::cli
