// Connects the user's terminal to a shell on a simulated machine.
#pragma once

#include <functional>
#include <string>

#include "app/replay.h"

namespace faultline::cli {

/// Runs `command`, or an interactive shell if it is empty. Simulated time stands still while the
/// shell waits for a key, and otherwise passes no faster than real time. The replay cannot go on
/// afterwards.
/// Errors: invalid_argument, if an interactive shell has no terminal; those of Machine::exec().
Result<sim::process::Exit> run_shell(harness::Replay& replay, const harness::ProgramNode& node,
                                     const std::string& command,
                                     const std::function<bool()>& is_interrupted);

}  // namespace faultline::cli
