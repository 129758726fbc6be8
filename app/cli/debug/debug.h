// `faultline debug` replays the failure of an application, and stops it where the user wants to
// look. docs/guides/applications/debugging.md is the tutorial.
#pragma once

#include <cstdint>
#include <optional>

#include "app/protocols/debugger_wire.h"
#include "cli/testing/failure_input.h"
#include "reports/exit_code.h"

namespace faultline::cli {

struct DebugOptions {
  FailureArgument failure;
  std::size_t step = 1;  // The steps of a chain are numbered from 1.
  std::optional<harness::Debugger> debugger;
  std::optional<std::uint16_t> port;  // The default is the debugger's usual port.
};

ExitCode debug(const DebugOptions& options);

}  // namespace faultline::cli
