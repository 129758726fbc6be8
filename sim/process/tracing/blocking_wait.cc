#include "sim/process/tracing/blocking_wait.h"

#include <pthread.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csetjmp>
#include <csignal>
#include <ctime>

namespace faultline::sim::process {
namespace {

constexpr int no_status = -1;

// One thread of a process is the tracer.
struct {
  std::optional<timer_t> timer;
  volatile std::sig_atomic_t is_armed = 0;
  volatile std::sig_atomic_t is_waiting = 0;
  volatile int status = no_status;
  sigjmp_buf after_wait{};
} shared_wait;

// Without SA_RESTART the signal would end the wait by itself, but would also make a write to a full
// pipe fail. The jump loses no status, because the kernel stores it before the call returns.
void on_timer(int /*signal*/) {
  shared_wait.is_armed = 0;
  if (shared_wait.is_waiting != 0) ::siglongjmp(shared_wait.after_wait, 1);
}

// A child does not inherit timers.
void forget_timer() {
  shared_wait.timer.reset();
  shared_wait.is_armed = 0;
}

bool has_timer() {
  if (shared_wait.timer) return true;
  [[maybe_unused]] static const int registered = ::pthread_atfork(nullptr, nullptr, forget_timer);

  struct sigaction action{};
  action.sa_handler = on_timer;
  action.sa_flags = SA_RESTART | SA_NODEFER;  // The jump does not restore the signal mask.
  ::sigaction(SIGRTMIN, &action, nullptr);
  sigset_t own;
  ::sigemptyset(&own);
  ::sigaddset(&own, SIGRTMIN);
  ::sigprocmask(SIG_UNBLOCK, &own, nullptr);

  sigevent event{};
  event.sigev_notify = SIGEV_THREAD_ID;
  event.sigev_signo = SIGRTMIN;
  event._sigev_un._tid = ::gettid();
  timer_t timer{};
  if (::timer_create(CLOCK_MONOTONIC, &event, &timer) == 0) shared_wait.timer = timer;
  return shared_wait.timer.has_value();
}

}  // namespace

std::optional<int> wait_for_up_to_a_second(pid_t thread) {
  if (!has_timer()) return std::nullopt;

  shared_wait.status = no_status;
  if (sigsetjmp(shared_wait.after_wait, 0) == 0) {
    shared_wait.is_waiting = 1;
    if (shared_wait.is_armed == 0) {
      shared_wait.is_armed = 1;
      const itimerspec in_a_second{{}, {1, 0}};
      ::timer_settime(*shared_wait.timer, 0, &in_a_second, nullptr);
    }
    // The C library's waitpid() is a cancellation point, which must not be left by a jump.
    ::syscall(SYS_wait4, thread, &shared_wait.status, __WALL, nullptr);
  }
  shared_wait.is_waiting = 0;

  const int status = shared_wait.status;
  return status == no_status ? std::nullopt : std::optional(status);
}

}  // namespace faultline::sim::process
