#include "sim/process/calls/clocks.h"

#include <sys/resource.h>
#include <sys/time.h>
#include <sys/times.h>

#include <algorithm>

namespace faultline::sim::process {

Outcome Clocks::clock_gettime(Thread& thread, clockid_t clock, Address result) {
  scheduler_.yield_turn();
  if (clock > CLOCK_TAI) return -EINVAL;

  Duration reading =
      is_processor_clock(clock) ? thread.process->processor_time : scheduler_.reading_of(clock);
  if (clock == CLOCK_THREAD_CPUTIME_ID) reading = thread.processor_time;
  return thread.tracee.put(result, timespec_of(reading)) ? 0 : -EFAULT;
}

Outcome Clocks::gettimeofday(Thread& thread, Address result, Address zone) {
  scheduler_.yield_turn();
  constexpr struct timezone utc{};
  return std::min(thread.tracee.put_output(result, timeval_of(scheduler_.wall())),
                  thread.tracee.put_output(zone, utc));
}

Outcome Clocks::time(Thread& thread, Address result) {
  scheduler_.yield_turn();
  const std::time_t seconds = scheduler_.wall() / 1s;
  return thread.tracee.put_output(result, seconds) == 0 ? seconds : -EFAULT;
}

Outcome Clocks::times(Thread& thread, Address result) {
  constexpr Duration tick = 10ms;
  scheduler_.step();
  const tms used{thread.process->processor_time / tick, /*tms_stime=*/0, /*tms_cutime=*/0,
                 /*tms_cstime=*/0};
  return thread.tracee.put_output(result, used) == 0 ? scheduler_.monotonic() / tick : -EFAULT;
}

Outcome Clocks::getrusage(Thread& thread, int who, Address result) {
  scheduler_.step();
  rusage used{};
  switch (who) {
    case RUSAGE_SELF: used.ru_utime = timeval_of(thread.process->processor_time); break;
    case RUSAGE_THREAD: used.ru_utime = timeval_of(thread.processor_time); break;
    case RUSAGE_CHILDREN: break;
    default: return -EINVAL;
  }
  return thread.tracee.put(result, used) ? 0 : -EFAULT;
}

Outcome Clocks::nanosleep(Thread& thread, Address length, Address rest) {
  return clock_nanosleep(thread, CLOCK_MONOTONIC, 0, length, rest);
}

Outcome Clocks::clock_nanosleep(Thread& thread, clockid_t clock, int flags, Address time,
                                Address rest) {
  scheduler_.yield_turn();
  if (is_processor_clock(clock) || clock > CLOCK_TAI) return -EINVAL;
  if (time == 0) return -EFAULT;

  const bool is_absolute = (flags & TIMER_ABSTIME) != 0;
  const Timeout timeout =
      scheduler_.timeout_at(thread, time, is_absolute ? std::optional(clock) : std::nullopt);
  if (timeout.error != 0) return timeout.error;

  if (thread.is_signalled && !is_absolute)
    thread.tracee.put(rest, timespec_of(timeout.deadline - scheduler_.now()));
  return Wait{.deadline = timeout.deadline,
              .on_timeout = 0,
              .on_signal = restart_unless_caught,
              .follows_wall_clock = timeout.follows_wall_clock};
}

}  // namespace faultline::sim::process
