#include "sim/process/tracing/watchdog.h"

#include <fmt/format.h>
#include <sys/wait.h>

#include <cerrno>
#include <csignal>
#include <fstream>

#include "sim/process/calls/call_table.h"
#include "sim/process/tracing/blocking_wait.h"

namespace faultline::sim::process {
namespace {

constexpr std::time_t spin_seconds_max = 10;
constexpr int blocked_seconds_max = 10;

std::time_t processor_seconds_of(pid_t process) {
  clockid_t clock{};
  timespec used{};
  if (::clock_getcpuclockid(process, &clock) == 0) ::clock_gettime(clock, &used);
  return used.tv_sec;
}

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

Result<> Watchdog::await_any_child() {
  is_computing_ = false;
  if (await_child_signal(1s)) return {};

  const std::time_t used_seconds = processor_seconds_of(process_);
  first_used_seconds_ = first_used_seconds_.value_or(used_seconds);
  if (used_seconds - *first_used_seconds_ >= spin_seconds_max) {
    return Error(
        Errc::timed_out,
        fmt::format("has computed for {} s without a system call, so no other thread can run and "
                    "no time passes. If it waits in a loop, add a sleep to the loop",
                    spin_seconds_max));
  }

  const std::optional<long> call = call_in_kernel(thread_);
  is_computing_ = !call;
  if (!call || ++blocked_seconds_ < blocked_seconds_max) return {};
  return Error(Errc::unsupported,
               fmt::format("waits in the system call {}, and Faultline cannot simulate that wait",
                           name_of_call(*call)));
}

}  // namespace faultline::sim::process
