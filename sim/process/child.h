// The one way to start a child process outside the supervisor, and the watcher that cleans up after
// children however this process ends.
#pragma once

#include <sys/types.h>

#include <functional>

#include "sim/process/descriptor.h"
#include "sim/process/machine.h"

namespace faultline::sim::process {

/// Runs `body` in a forked process, whose exit status it returns. Unless `orphan_signal` is 0, the
/// child gets that signal when this process dies. Errors: resource_exhausted.
Result<pid_t> start_child(const std::function<int()>& body, int orphan_signal = 0);

struct Launch {
  int output;             // Its stdout and stderr.
  int input = -1;         // The default is /dev/null.
  pid_t group = 0;        // The process group that it joins. By default it gets its own session.
  int orphan_signal = 0;  // As for start_child().
};

/// Starts the command with default signal handling. When this returns, the child is in its group
/// and holds no other descriptor of this process. Errors: not_found; resource_exhausted.
Result<pid_t> start_command(const Command& command, const Launch& launch);

/// A process that calls `clean_up` once no process has its lifeline open, which is the writing end
/// of a pipe. It leads a process group of its own, and ignores the signals of a terminal.
struct Watcher {
  /// Errors: resource_exhausted.
  static Result<Watcher> start(const std::function<void()>& clean_up);

  pid_t id = -1;
  Descriptor lifeline;
};

}  // namespace faultline::sim::process
