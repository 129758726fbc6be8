// Watchdog waits in real time for a running thread to stop, and detects a thread that never stops.
#pragma once

#include <sys/types.h>

#include <algorithm>
#include <optional>

#include "base/result.h"
#include "base/time.h"

namespace faultline::sim::process {

/// Returns the real processor time that the process has used, or zero if it is gone.
Duration processor_time_of(pid_t process);

/// Requires: this process has TracerSettings.
class Watchdog {
 public:
  /// `limit` is MachineOptions::watchdog_timeout. Requires: it is positive.
  Watchdog(pid_t process, pid_t thread, Duration limit)
      : process_(process), thread_(thread), limit_(limit) {}

  /// Returns the time between two looks at a thread that has not stopped. One look may catch a
  /// healthy thread in a slow call, so the limit has at least ten.
  Duration interval() const { return std::min<Duration>(limit_ / 10, 1s); }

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
  const Duration limit_;
  std::optional<Duration> first_used_;
  Duration blocked_{};
  bool is_computing_ = false;
};

}  // namespace faultline::sim::process
