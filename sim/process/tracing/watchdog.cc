#include "sim/process/tracing/watchdog.h"

#include <fmt/format.h>
#include <sys/wait.h>

#include <cerrno>
#include <csignal>
#include <ctime>
#include <fstream>

#include "base/check.h"
#include "sim/process/calls/call_table.h"
#include "sim/process/tracing/blocking_wait.h"

namespace faultline::sim::process {
namespace {

// Returns the system call in which the thread is sleeping, or nothing if the thread is running.
std::optional<long> call_in_kernel(pid_t thread) {
  long number = -1;
  const bool has_number =
      static_cast<bool>(std::ifstream(fmt::format("/proc/{}/syscall", thread)) >> number);
  return has_number && number >= 0 ? std::optional(number) : std::nullopt;
}

// Returns: false if the time has passed without the signal.
bool await_child_signal(Duration time) {
  const timespec timeout{time / 1s, (time % 1s).count()};
  sigset_t child;
  ::sigemptyset(&child);
  ::sigaddset(&child, SIGCHLD);
  return ::sigtimedwait(&child, nullptr, &timeout) >= 0 || errno != EAGAIN;
}

}  // namespace

std::optional<int> Watchdog::await_thread(Duration timeout) const {
  if (timeout >= 1s) {
    if (const std::optional<int> status = wait_for_up_to_a_second(thread_)) return status;
  }

  int status = 0;
  while (await_child_signal(timeout)) {
    if (::waitpid(thread_, &status, __WALL | WNOHANG) == thread_) return status;
  }
  return std::nullopt;
}

Duration processor_time_of(pid_t process) {
  clockid_t clock{};
  timespec used{};
  if (::clock_getcpuclockid(process, &clock) == 0) ::clock_gettime(clock, &used);
  return used.tv_sec * 1s + used.tv_nsec * 1ns;
}

Result<> Watchdog::await_any_child() {
  ENSURE(interval() > 0s);
  is_computing_ = false;
  if (await_child_signal(interval())) return {};

  const Duration used = processor_time_of(process_);
  first_used_ = first_used_.value_or(used);
  if (used - *first_used_ >= limit_) {
    return Error(
        Errc::timed_out,
        fmt::format("has computed for {} s without a system call, so no other thread can run and "
                    "no time passes. If it waits in a loop, add a sleep to the loop",
                    std::chrono::duration<double>(limit_).count()));
  }

  const std::optional<long> call = call_in_kernel(thread_);
  is_computing_ = !call;
  if (call) blocked_ += interval();
  if (!call || blocked_ < limit_) return {};
  return Error(Errc::unsupported,
               fmt::format("waits in the system call {}, and Faultline cannot simulate that wait",
                           name_of_call(*call)));
}

}  // namespace faultline::sim::process
