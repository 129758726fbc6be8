// `Handlers` creates and connects the objects that serve a program's system calls. Each start of
// the program has its own instance.
//
// A handler is a member function that takes the calling thread and the system call's arguments. It
// is named after the system call, and follows that call's manual page.
#pragma once

#include <tuple>

#include "sim/process/calls/clocks.h"
#include "sim/process/calls/kernel_waits.h"
#include "sim/process/calls/polls.h"
#include "sim/process/calls/processes.h"
#include "sim/process/calls/signals.h"
#include "sim/process/files/file_names.h"
#include "sim/process/files/transfers.h"

namespace faultline::sim::process {

struct Handlers {
  Env& env;
  Container& container;
  Scheduler& scheduler;
  Condition& changed;
  const OnLine& on_line;
  RandomStream entropy;

  Hardware hardware{scheduler, entropy};
  Clocks clocks{scheduler};
  Timers timers{scheduler};
  Futexes futexes{scheduler};
  KernelWaits kernel_waits{scheduler};
  Processes processes{scheduler, container, hardware, timers, futexes};
  Signals signals{scheduler, processes};
  DataDirectory data{env, container, scheduler, changed};
  FileNames names{scheduler, container, data};
  Relay relay{env, changed};
  Sockets sockets{env, scheduler, container, relay};
  Polls polls{scheduler, sockets.tcp()};
  Transfers transfers{scheduler, container, on_line, hardware, timers, data, sockets};

  template <class Part>
  Part& get() {
    return std::get<Part&>(std::tie(hardware, clocks, timers, futexes, kernel_waits, polls,
                                    processes, signals, data, names, sockets, transfers));
  }
};

}  // namespace faultline::sim::process
