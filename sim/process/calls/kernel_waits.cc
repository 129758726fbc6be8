#include "sim/process/calls/kernel_waits.h"

#include <fcntl.h>

namespace faultline::sim::process {

Outcome KernelWaits::retry_until(Thread& thread, const Timeout& timeout, long on_timeout) {
  scheduler_.step();
  if (timeout.error != 0) return timeout.error;

  // The kernel compares an absolute timeout with the real clock, so its ETIMEDOUT means only that
  // the call would block.
  const std::optional<long> result = thread.tracee.try_without_blocking();
  if (result && *result != -ETIMEDOUT) {
    if (*result >= 0) scheduler_.cost().on_work();
    return *result;
  }

  Wait wait{
      .deadline = timeout.deadline, .on_timeout = on_timeout, .until = Wait::Until::others_ran};
  if (on_timeout == -ETIMEDOUT) wait.on_signal = restart_if_asked;
  return wait;
}

Outcome KernelWaits::semtimedop(Thread& thread, int, Address, std::size_t, Address timeout) {
  return retry_until(thread, scheduler_.timeout_at(thread, timeout), -EAGAIN);
}

Outcome KernelWaits::mq_transfer(Thread& thread, int, Address, std::size_t, std::uint64_t,
                                 Address time) {
  scheduler_.expect_signals();  // mq_notify(3)
  return retry_until(thread, scheduler_.timeout_at(thread, time, CLOCK_REALTIME), -ETIMEDOUT);
}

Outcome KernelWaits::fcntl(Thread& thread, int, int command) {
  if (command == F_SETLKW || command == F_OFD_SETLKW) return retry(thread);
  scheduler_.expect_asynchronous_signals();
  return Native{};
}

}  // namespace faultline::sim::process
