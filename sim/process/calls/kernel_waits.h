// `KernelWaits` handles the calls that block on file locks, semaphores and message queues. Only the
// kernel tracks these objects.
//
// The thread tries its call without blocking, and tries again after other threads have run. So only
// the kernel has to identify the object. The kernel does not know about the waiters, and therefore
// detects no deadlocks between file locks.
#pragma once

#include "sim/process/scheduler.h"

namespace faultline::sim::process {

class KernelWaits {
 public:
  explicit KernelWaits(Scheduler& scheduler) : scheduler_(scheduler) {}

  /// Serves any such call that has no timeout.
  Outcome retry(Thread& thread) { return retry_until(thread, {}, 0); }
  Outcome semtimedop(Thread& thread, int set, Address operations, std::size_t count,
                     Address timeout);
  /// Serves mq_timedsend and mq_timedreceive.
  Outcome mq_transfer(Thread& thread, int queue, Address message, std::size_t size,
                      std::uint64_t priority, Address time);
  /// Serves the commands of fcntl and ioctl that wait for a lock or ask for signals.
  Outcome fcntl(Thread& thread, int file, int command);

 private:
  Outcome retry_until(Thread& thread, const Timeout& timeout, long on_timeout);

  Scheduler& scheduler_;
};

}  // namespace faultline::sim::process
