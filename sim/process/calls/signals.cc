#include "sim/process/calls/signals.h"

#include <sys/wait.h>

namespace faultline::sim::process {

Outcome Signals::kill(Thread& thread, int, int signal) {
  scheduler_.yield_turn();
  scheduler_.expect_signals();
  if (signal != SIGKILL) return thread.tracee.carry_out();

  // Other signals stay pending until their thread runs. SIGKILL acts at once, also on its sender.
  thread.tracee.resume_to_end_of_call();
  const std::optional<int> status = processes_.await_stop(thread, true);
  if (status && !WIFSTOPPED(*status)) processes_.on_end(thread, *status);
  processes_.reap_killed();
  return Finished{};
}

Outcome Signals::tgkill(Thread& thread, pid_t, pid_t target, int signal) {
  return kill(thread, target, signal);
}

Outcome Signals::signalfd(Thread& thread, int, Address mask) {
  thread.process->signalfd_signals |= thread.tracee.get<SignalSet>(mask).value_or(0);
  return Native{};
}

Outcome Signals::pause(Thread&) {
  scheduler_.step();
  return Wait{};
}

Outcome Signals::rt_sigsuspend(Thread& thread, Address mask) {
  scheduler_.step();
  const std::optional<SignalSet> blocked = thread.tracee.get<SignalSet>(mask);
  return blocked ? Outcome(Wait{.signal_mask = blocked}) : -EFAULT;
}

Outcome Signals::rt_sigtimedwait(Thread& thread, Address signals, Address, Address timeout) {
  scheduler_.step();
  const std::optional<SignalSet> awaited = thread.tracee.get<SignalSet>(signals);
  if (!awaited) return -EFAULT;
  const auto [error, deadline, is_wall] = scheduler_.timeout_at(thread, timeout);
  if (error != 0) return error;

  if ((thread.tracee.pending_signals() & *awaited) != 0) return Native{};
  return Wait{.deadline = deadline,
              .on_timeout = -EAGAIN,
              .on_signal = -EINTR,
              .awaited_signals = *awaited};
}

}  // namespace faultline::sim::process
