// `Processes` tracks a program's threads and processes from creation to exit. See ptrace(2).
#pragma once

#include <deque>

#include "sim/process/calls/futexes.h"
#include "sim/process/calls/hardware.h"
#include "sim/process/calls/timers.h"
#include "sim/process/container/container.h"

namespace faultline::sim::process {

class Processes {
 public:
  Processes(Scheduler& scheduler, Container& container, Hardware& hardware, Timers& timers,
            Futexes& futexes)
      : scheduler_(scheduler),
        container_(container),
        hardware_(hardware),
        timers_(timers),
        futexes_(futexes) {}

  /// Serves exit_group and execve, which end the other threads of the process.
  Outcome end_siblings(Thread& thread);
  Outcome exit(Thread& thread);
  Outcome set_tid_address(Thread& thread, Address address);
  Outcome wait4(Thread& thread, pid_t child, Address status, int options, Address usage);
  Outcome waitid(Thread& thread, int kind, id_t child, Address details, int options, Address usage);

  /// Makes the first process. Errors: as Container::spawn().
  Result<> start(const Command* other);
  /// Awaits the first stop of a new thread. `process` is nullptr if it is the first of its process.
  Thread& add_thread(pid_t id, std::shared_ptr<Process> process);
  /// Counts the threads and processes since start().
  pid_t created_count() const { return created_count_; }
  void terminate();
  /// See Machine::signal_handlers(). The processes take turns, so that what their handlers print is
  /// not mixed. The youngest is first, because the end of the oldest ends them all.
  bool signal_handlers(int signal);
  /// Sends the next of those signals if all threads wait, or if the last handler has had its time.
  /// Returns: whether it did.
  bool signal_next_handler(bool do_all_wait);
  void kill_all();

  /// Waits until a resumed thread stops again. Returns: the status from waitpid(), or nothing if
  /// the watchdog gives up, which ends the program.
  std::optional<int> await_stop(Thread& thread, bool may_end_siblings);
  /// Lets other threads and the world run, at a point that another run would not repeat.
  void end_slice(Thread& thread);
  void on_new_thread(Thread& parent, bool is_vfork);
  void on_exec(Thread& thread);
  void on_group_stop(Thread& thread);
  void on_end(Thread& thread, int status);
  /// Reaps the processes that have received SIGKILL. This must happen before anything else runs.
  void reap_killed();

 private:
  std::vector<Thread*> siblings_of(const Thread& thread) const;
  std::optional<int> reap_siblings_first(Thread& thread);
  int preempt(Thread& thread);
  void end_process(Thread& thread, int status);

  Scheduler& scheduler_;
  Container& container_;
  Hardware& hardware_;
  Timers& timers_;
  Futexes& futexes_;
  std::deque<std::pair<pid_t, int>> queued_signals_;
  Time last_signal_sent_{};
  pid_t first_process_ = 0;
  pid_t created_count_ = 0;
};

}  // namespace faultline::sim::process
