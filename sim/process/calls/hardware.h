// Hardware handles the calls that ask about the machine. The simulated machine has one processor, a
// fixed amount of memory, and random bytes that come from the seed.
#pragma once

#include "sim/process/scheduler.h"

namespace faultline::sim::process {

class Hardware {
 public:
  Hardware(Scheduler& scheduler, RandomStream& entropy)
      : scheduler_(scheduler), entropy_(entropy) {}

  Outcome getrandom(Thread& thread, Address buffer, std::size_t size);
  Outcome sched_yield(Thread& thread);
  Outcome sched_getaffinity(Thread& thread, pid_t id, unsigned size, Address mask);
  Outcome sched_setaffinity(Thread& thread, pid_t id, unsigned size, Address mask);
  Outcome getcpu(Thread& thread, Address processor, Address node);
  Outcome sysinfo(Thread& thread, Address result);

  /// Fills the regions with up to 32 MiB of random bytes. Returns: the number of bytes, or -EFAULT.
  long put_random(const Thread& thread, std::span<const Region> regions);

 private:
  Scheduler& scheduler_;
  RandomStream& entropy_;
};

}  // namespace faultline::sim::process
