// Clocks: the calls that read the time or sleep. Processor time is the simulated time that has
// passed in a thread's own turns.
#pragma once

#include "sim/process/scheduler.h"

namespace faultline::sim::process {

/// A negative id names the processor time of a process or thread (clock_getcpuclockid(3)).
inline bool is_processor_clock(clockid_t clock) {
  return clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID;
}

class Clocks {
 public:
  explicit Clocks(Scheduler& scheduler) : scheduler_(scheduler) {}

  Outcome clock_gettime(Thread& thread, clockid_t clock, Address result);
  Outcome gettimeofday(Thread& thread, Address result, Address zone);
  Outcome time(Thread& thread, Address result);
  Outcome times(Thread& thread, Address result);
  Outcome getrusage(Thread& thread, int who, Address result);
  Outcome nanosleep(Thread& thread, Address length, Address rest);
  Outcome clock_nanosleep(Thread& thread, clockid_t clock, int flags, Address time, Address rest);

 private:
  Scheduler& scheduler_;
};

}  // namespace faultline::sim::process
