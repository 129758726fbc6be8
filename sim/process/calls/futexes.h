// Futexes implements futex(2). It behaves like a kernel that was built without priority
// inheritance.
#pragma once

#include "sim/process/scheduler.h"

namespace faultline::sim::process {

class Futexes {
 public:
  explicit Futexes(Scheduler& scheduler) : scheduler_(scheduler) {}

  /// `fourth` is a timeout's address for a wait, or else futex(2)'s `val2`, a limit on waiters.
  Outcome futex(Thread& thread, Address address, int operation, std::uint32_t value,
                std::uint64_t fourth, Address other, std::uint32_t last);

  /// When a thread ends, the kernel changes the futex words of the thread's robust mutexes and of
  /// its thread id. This function wakes the waiters of those words.
  void wake_changed();

 private:
  Outcome wait(const Thread& thread, const FutexWait& futex, const Timeout& timeout);
  std::vector<Thread*> waiters_of(const Thread& caller, const FutexWait& futex,
                                  int count_max) const;
  long wake(const Thread& caller, const FutexWait& futex, int count_max);
  long requeue(const Thread& caller, const FutexWait& from, Address to, int count_max);

  Scheduler& scheduler_;
};

}  // namespace faultline::sim::process
