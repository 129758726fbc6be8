// Supervisor: one start of a program, from its first instruction to its end.
//
// One thread runs at a time, and the seed chooses it. A thread runs until a system call that the filter does not pass (filter.h).
// The supervisor then answers the call, lets the kernel carry it out, or blocks the thread. No thread ever blocks in the kernel.
// When all threads are blocked, the supervisor's fiber waits in virtual time. The models are Shadow, Hermit and DetTrace (Navarro
// Leija et al., ASPLOS 2020).
//
//   supervisor.cc     the choice of threads, time and signals
//   processes.cc      the beginning and the end of threads and processes
//   calls.cc          which handler answers which call, and calls about the machine
//   calls_time.cc     clocks, sleeps, timers and futexes
//   calls_files.cc    reads, writes and the waits for files
//   sockets.cc        TCP
//   data_directory.h  the files that are on the simulated disk
#pragma once

#include <ctime>
#include <list>
#include <map>
#include <optional>
#include <string>

#include "runtime/env.h"
#include "runtime/sync.h"
#include "sim/process/container.h"
#include "sim/process/data_directory.h"
#include "sim/process/sockets.h"
#include "sim/process/thread.h"
#include "sim/process/vdso.h"

namespace faultline::sim::process {

class Supervisor {
 public:
  /// `start` counts the starts on this machine, so that each gets other random bytes.
  Supervisor(Env& env, Container& container, const OnLine& on_line, std::uint64_t start);
  /// Kills and reaps all processes.
  ~Supervisor() noexcept(false);
  Supervisor(const Supervisor&) = delete;
  Supervisor& operator=(const Supervisor&) = delete;

  /// As Machine::run() and Machine::terminate().
  Result<Exit> run();
  void terminate();

 private:
  /// The program's monotonic clock is so far ahead of the node's. Libraries assume that a machine has been up for a while.
  static constexpr Duration uptime = 24h;

  /// A timerfd, or the alarm of a process.
  struct Timer {
    Time due = no_deadline;
    Duration interval{};
    bool is_wall = false;
    Descriptor counter{};  // the eventfd that stands for a timerfd
  };
  using TimerKey = std::pair<pid_t, int>;  // a process, and the number of its timerfd or -1

  // supervisor.cc
  Time now() const { return Time(Duration(vdso_.data().monotonic) - uptime); }
  Duration wall_offset() const { return Duration(vdso_.data().wall_offset); }
  Result<Exit> run_to_end();
  void read_clocks();
  /// Charges the virtual time of a call that deals with another thread or with the world. The thread may lose its turn after it.
  void step();
  void yield_turn();
  void wake_threads();
  Thread* choose_thread();
  Thread* signalled_thread();
  Time next_deadline() const;
  void run_turn(Thread& thread);
  bool answer_call(Thread& thread);
  void on_signal(Thread& thread, int signal);
  std::optional<int> await_stop(Thread& thread);
  void fail(std::string what, Errc code = Errc::unsupported);

  // processes.cc
  Thread& add_thread(pid_t id, std::shared_ptr<Process> process);
  void on_new_thread(Thread& parent, int event);
  void on_exec(Thread& thread);
  void on_end(Thread& thread, int status);
  void reap_siblings(const Thread& thread);
  bool has_siblings(const Thread& thread) const;
  void kill_all();
  Answer exit_thread(Thread& thread);
  Answer send_signal(Thread& thread);
  Answer wait_for_child(Thread& thread);
  Answer wait_for_signal(Thread& thread);

  // calls.cc
  Answer handle(Thread& thread);
  long put_random(const Thread& thread, Address address, std::size_t size);

  // calls_time.cc
  Answer read_clock(Thread& thread);
  Answer sleep(Thread& thread);
  Answer futex(Thread& thread);
  long wake_futex(const Process* process, Address address, std::uint32_t bits, std::int64_t at_most);
  Answer set_alarm(Thread& thread);
  Answer use_timerfd(Thread& thread);
  void fire_timers();
  /// The end of a wait of that length which the thread's call has begun.
  static Time end_of(const Thread& thread, Duration length);
  Time instant_of(Duration reading, bool is_wall) const;
  static Duration duration_of(const timespec& time);
  static timespec timespec_of(Duration duration);

  // calls_files.cc
  Answer read_file(Thread& thread);
  Answer write_file(Thread& thread);
  Answer wait_for_file(Thread& thread, Descriptor file, short events);
  Answer poll_files(Thread& thread);
  Answer select_files(Thread& thread);
  Answer wait_for_epoll(Thread& thread);
  std::optional<Answer> keep_waiting(Thread& thread, Block block);

  // Constant after construction.
  Env& env_;
  Container& container_;
  const Vdso vdso_;
  const Time started_;
  // Volatile.
  RandomStream schedule_;
  RandomStream entropy_;
  LineBuffer output_;
  LineBuffer errors_;
  std::list<Thread> threads_;  // in the order of their creation
  std::map<TimerKey, Timer> timers_;
  pid_t first_process_ = 0;
  std::optional<Result<Exit>> end_;
  std::uint64_t ends_ = 0;       // of threads and processes, so far
  std::int64_t busy_steps_ = 0;  // since all threads were last blocked
  std::int64_t calls_since_step_ = 0;
  bool is_turn_over_ = false;
  bool may_have_signals_ = false;
  Condition changed_;  // something from the world may have unblocked a thread
  // These have fibers, so they are the last members.
  std::optional<DataDirectory> data_;
  Sockets sockets_;
};

}  // namespace faultline::sim::process
