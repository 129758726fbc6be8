// Processes that outlive the command that started them, identified by their pid and start time.
//
// A pid alone is not enough, because the system reuses it once its process has ended. The pid, the
// start time and the machine's boot id together identify one process for ever (proc(5): field 22 of
// stat counts ticks since the boot).
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/result.h"

namespace faultline::cli {

struct Process {
  std::int32_t pid = 0;   // The pid is 0 if there is no process.
  std::string beginning;  // "BOOT-ID:TICKS"

  bool operator==(const Process&) const = default;
};

enum class ProcessState : std::uint8_t { gone, running, paused };

/// Starts a program without a terminal; what it prints is appended to `log`.
/// `environment` has NAME=VALUE. Errors: io_error; not_found; resource_exhausted.
Result<Process> start_process(const std::vector<std::string>& command, const std::string& log,
                              const std::vector<std::string>& environment = {});

/// Returns `gone` if the process has ended, even if its parent has not noticed yet or another
/// process now has its pid.
ProcessState state_of(const Process& process);

/// Errors: not_found if the process is gone; io_error.
Result<> send_signal(const Process& process, int signal);

}  // namespace faultline::cli
