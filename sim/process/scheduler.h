// Scheduler: manages the threads, waits and clocks of one execution of a program. All system call
// handlers share it.
//
// One thread runs at a time, and the seed chooses it. A waiting thread stays stopped at the
// beginning of its call, so no thread ever blocks in the kernel.
#pragma once

#include <ctime>
#include <list>
#include <map>
#include <optional>
#include <string>

#include "runtime/env.h"
#include "sim/process/machine.h"
#include "sim/process/step_cost.h"
#include "sim/process/thread.h"

namespace faultline::sim::process {

/// Returns: nothing if Linux refuses the time with EINVAL.
std::optional<Duration> duration_of(const timespec& time);
std::optional<Duration> duration_of(const timeval& time);
/// A negative duration counts as zero.
timespec timespec_of(Duration duration);
timeval timeval_of(Duration duration);

/// Linux lets a timer fire this late. Here the slack stops a loop of tiny sleeps from making
/// millions of calls per second.
inline constexpr Duration timer_slack = 50us;
/// Returns the deadline of a timeout that started with the thread's current call.
Time deadline_after(const Thread& thread, Duration timeout);

/// A timeout that a call passes by pointer.
struct Timeout {
  long error = 0;  // An error is either -EFAULT or -EINVAL.
  Time deadline = no_deadline;
  bool follows_wall_clock = false;
};

bool is_wall_clock(clockid_t clock);

class Scheduler {
 public:
  /// The program's clock is `skipped` ahead of the node's. Requires: `skipped` outlives this
  /// object.
  Scheduler(Env& env, const Descriptor& vdso_file, const Duration& skipped)
      : env_(env), vdso_(vdso_file), skipped_(skipped) {}

  /// Takes a new random stream, and forgets all that it has counted.
  void begin_anew(RandomStream schedule);

  // --- Time. The program's clock runs a little ahead of the node's while the program works. ---

  Time now() const { return Time(monotonic() - uptime); }
  Time on_node_clock(Time time) const { return time == no_deadline ? time : time - skipped_; }
  void reset_clocks() { vdso_.data() = {}; }
  Vdso::Data& clocks() const { return vdso_.data(); }
  Duration monotonic() const { return Duration(vdso_.data().monotonic); }
  Duration wall() const { return monotonic() + Duration(vdso_.data().wall_offset); }
  /// Requires: `clock` does not measure processor time.
  Duration reading_of(clockid_t clock) const;
  /// Reads a struct timespec, if the pointer is not null. With `clock` the value is an absolute
  /// time on that clock, and otherwise a duration.
  Timeout timeout_at(const Thread& thread, Address address,
                     std::optional<clockid_t> clock = std::nullopt) const;
  /// Catches up with the node's clocks. Returns: by how much the wall clock has stepped.
  Duration read_clocks();
  /// Sets the wall clock back to the last multiple of `unit`, until the next read_clocks().
  void round_wall_clock_down(Duration unit);
  void follow_wall_clock(Duration step);
  bool waits_for_wall_clock() const;
  /// Charges a read of the cycle counter, which runs at 1 GHz.
  void charge_clock_read();

  // --- Turns. ---

  /// Charges a step (step_cost.h). The thread may lose its turn after it.
  void step();
  /// Like step(), but the thread always loses its turn.
  void yield_turn();
  /// Counts any call. A long series of calls that are not steps is charged as one step.
  void count_call();
  /// Records that a thread resumes its own code.
  void count_resume() { ++resumes_; }
  bool is_turn_over() const { return is_turn_over_; }
  StepCost& cost() { return cost_; }

  /// Begins a turn. Returns: nullptr if no thread can run.
  Thread* choose_thread();

  // --- Late threads. ---

  /// These implement Machine::threads_at_work() and Machine::set_lateness().
  std::vector<ThreadName> threads_at_work(Duration within);
  void set_lateness(const std::string& id, std::optional<Lateness> lateness);
  /// Forgets which thread has run when, because a copy of a start does not know that.
  void number_threads_anew();

  // --- Waits. ---

  /// Returns: the outcome of the call if a signal or its deadline ends the wait at once. Otherwise
  /// the thread waits.
  std::optional<Outcome> begin_wait(Thread& thread, Wait wait);
  /// Wakes the thread. Its call returns `result` if one is given. Otherwise the call's handler runs
  /// again.
  static void wake(Thread& thread, std::optional<long> result = std::nullopt);
  void wake_parents();
  /// Appends the files for which threads wait. wake_by_files() takes the same entries after a
  /// poll().
  void add_waits(std::vector<pollfd>& files) const;
  void wake_by_files(std::span<const pollfd> files);
  void wake_by_time();
  Time next_deadline() const;

  // --- Signals. The kernel keeps and delivers them, but a stopped thread does not notice them. ---

  /// Records that a signal may have been sent.
  void expect_signals() { expects_signals_ = true; }
  bool expects_signals() const { return expects_signals_; }
  /// From now on the kernel may send a signal at any time, such as SIGIO.
  void expect_asynchronous_signals() { has_asynchronous_signals_ = true; }
  bool has_asynchronous_signals() const { return has_asynchronous_signals_; }
  void wake_by_signals();

  /// Ends the program with the error "the program " + `what`.
  void fail(std::string what, Errc code = Errc::unsupported);

  std::list<Thread> threads;  // The threads in creation order.
  std::optional<Result<Exit>> end;

 private:
  /// The offset of the program's monotonic clock from the node's. Libraries assume that a machine
  /// has been up for a while.
  static constexpr Duration uptime = 24h;

  Thread* random_ready_thread();
  bool is_late(Thread& thread);
  std::string shared_name_of(Thread& thread) const;
  void wake_retries(std::uint64_t resumes_min);

  Env& env_;
  const Vdso vdso_;
  const Duration& skipped_;
  RandomStream schedule_;
  std::int64_t wall_offset_ = 0;  // As read_clocks() has last seen it.
  StepCost cost_;
  std::int64_t calls_since_step_ = 0;
  std::uint64_t resumes_ = 0;
  std::uint64_t threads_numbered_ = 0;
  std::map<std::string, Lateness> latenesses_;
  int signalled_turns_ = 0;  // The number of consecutive turns that a signalled thread has taken.
  bool is_turn_over_ = false;
  bool expects_signals_ = false;
  bool has_asynchronous_signals_ = false;
};

}  // namespace faultline::sim::process
