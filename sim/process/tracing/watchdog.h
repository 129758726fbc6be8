// Watchdog waits in real time for a running thread to stop, and detects a thread that never stops.
#pragma once

#include <sys/types.h>

#include <ctime>
#include <optional>

#include "base/result.h"
#include "base/time.h"

namespace faultline::sim::process {

/// Requires: this process has TracerSettings.
class Watchdog {
 public:
  Watchdog(pid_t process, pid_t thread) : process_(process), thread_(thread) {}

  /// Returns: the status of waitpid(); nothing if the thread has not stopped within `timeout`, or
  /// twice that.
  std::optional<int> await_thread(Duration timeout = 1s) const;
  /// Returns when any child may have stopped or ended. An error completes the sentence "the program
  /// ...".
  /// Errors: timed_out: the thread computes without end; unsupported: it waits in the kernel.
  Result<> await_any_child();
  /// Returns whether the last await_any_child() timed out while the thread was running rather than
  /// blocked in the kernel.
  bool is_computing() const { return is_computing_; }

 private:
  const pid_t process_;
  const pid_t thread_;
  std::optional<std::time_t> first_used_seconds_;
  int blocked_seconds_ = 0;
  bool is_computing_ = false;
};

}  // namespace faultline::sim::process
