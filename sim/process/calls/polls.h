// Polls: the calls that wait for one of several files.
//
// Pipes, eventfds, epoll sets and the sockets that represent simulated connections are real kernel
// objects. The supervisor borrows the program's descriptors, and asks the kernel whether they are
// ready.
#pragma once

#include "sim/process/network/tcp.h"
#include "sim/process/scheduler.h"

namespace faultline::sim::process {

/// A signalfd is ready only for the thread that has the signal, so the supervisor cannot poll it.
/// If such a signal is pending, the thread tries the call itself. Otherwise this function records
/// in `wait` which signals must end the wait.
/// Returns: the call's result, if it has one.
std::optional<long> check_signalfds(Thread& thread, Wait& wait);

class Polls {
 public:
  Polls(Scheduler& scheduler, Tcp& tcp) : scheduler_(scheduler), tcp_(tcp) {}

  Outcome poll(Thread& thread, Address entries, unsigned count, int timeout_ms);
  Outcome ppoll(Thread& thread, Address entries, unsigned count, Address timeout, Address mask);
  Outcome select(Thread& thread, int count, Address readable, Address writable, Address exceptional,
                 Address timeout);
  Outcome pselect6(Thread& thread, int count, Address readable, Address writable,
                   Address exceptional, Address timeout, Address mask_and_size);
  Outcome epoll_wait(Thread& thread, int set, Address events, int capacity, int timeout_ms);
  Outcome epoll_pwait(Thread& thread, int set, Address events, int capacity, int timeout_ms,
                      Address mask);
  Outcome epoll_pwait2(Thread& thread, int set, Address events, int capacity, Address timeout,
                       Address mask);

 private:
  Outcome poll_entries(Thread& thread, Address address, unsigned count, Wait wait);
  Outcome select_sets(Thread& thread, int count, const std::array<Address, 3>& addresses,
                      Wait wait);
  Outcome poll_epoll_set(Thread& thread, int set, Address events, int capacity, Wait wait);
  Outcome take_events_with_errors(Thread& thread, const Descriptor& set, Address events);

  Scheduler& scheduler_;
  Tcp& tcp_;
};

}  // namespace faultline::sim::process
