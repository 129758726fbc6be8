// Signals handles the calls that send a signal or wait for a signal. The scheduler chooses the
// receiving thread.
#pragma once

#include "sim/process/calls/processes.h"

namespace faultline::sim::process {

class Signals {
 public:
  Signals(Scheduler& scheduler, Processes& processes)
      : scheduler_(scheduler), processes_(processes) {}

  /// Serves each call that has the signal as its second argument.
  Outcome kill(Thread& thread, int target, int signal);
  /// Serves each call that has the signal as its third argument.
  Outcome tgkill(Thread& thread, pid_t process, pid_t target, int signal);
  Outcome signalfd(Thread& thread, int file, Address mask);
  Outcome pause(Thread& thread);
  Outcome rt_sigsuspend(Thread& thread, Address mask);
  Outcome rt_sigtimedwait(Thread& thread, Address signals, Address details, Address timeout);

 private:
  Scheduler& scheduler_;
  Processes& processes_;
};

}  // namespace faultline::sim::process
