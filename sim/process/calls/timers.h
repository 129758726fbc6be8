// Timers: alarms, POSIX timers and timerfds in simulated time. A processor-time timer counts the
// processor time of its whole process.
//
// A timerfd is emulated with a pipe. The program gets the read end, and the pipe holds one byte
// while there are unread expirations. The pipe's inode identifies the timer across processes and
// duplicated descriptors. The timer ends when its last descriptor is closed.
#pragma once

#include <csignal>
#include <list>

#include "sim/process/scheduler.h"

namespace faultline::sim::process {

class Timers {
 public:
  explicit Timers(Scheduler& scheduler) : scheduler_(scheduler) {}

  Outcome alarm(Thread& thread, unsigned seconds);
  Outcome setitimer(Thread& thread, int which, Address value, Address before);
  Outcome getitimer(Thread& thread, int which, Address value);
  Outcome timer_create(Thread& thread, clockid_t clock, Address event, Address id);
  Outcome timer_settime(Thread& thread, int id, int flags, Address value, Address before);
  Outcome timer_gettime(Thread& thread, int id, Address value);
  Outcome timer_getoverrun(Thread& thread, int id);
  Outcome timer_delete(Thread& thread, int id);
  Outcome timerfd_create(Thread& thread, clockid_t clock, int flags);
  Outcome timerfd_settime(Thread& thread, int file, int flags, Address value, Address before);
  Outcome timerfd_gettime(Thread& thread, int file, Address value);

  /// Serves a read of a pipe. Returns: nothing unless the pipe represents a timerfd that has
  /// expired.
  std::optional<long> read(const Thread& thread, const Descriptor& file, const struct stat& status,
                           std::span<const Region> regions);
  /// Returns whether any timer was due.
  bool fire();
  Time next_deadline() const;
  void follow_wall_clock(Duration step);
  bool waits_for_wall_clock() const;
  bool is_empty() const { return timers_.empty(); }
  void on_exec(const Process& process);
  void on_end(const Process& process);

 private:
  enum class Kind : std::uint8_t { interval, posix, file };

  struct Timer {
    Kind kind;
    const Process* process;  // This pointer is null for a timerfd.
    /// Depending on `kind`: an ITIMER_* constant, the kernel's timer id, or the inode of the pipe.
    std::int64_t id;
    clockid_t clock;
    Time due = no_deadline;
    Duration interval{};
    std::uint64_t expirations = 0;    // The number of expirations since the last read or signal.
    bool follows_wall_clock = false;  // It was set to a time of that clock.

    int signal = 0;
    sigval value{};
    pid_t signalled_thread = 0;  // 0 means that the signal goes to the process.
    Descriptor pipe{};           // The write end of the pipe.
  };

  Timer* find(Kind kind, const Process* process, std::int64_t id);
  Timer* find_file(const struct stat& status);
  Timer& interval_timer(const Thread& thread, int which);
  Time now_of(const Timer& timer) const;
  /// A delay of zero stops a timer.
  Time due_after(const Timer& timer, Duration delay) const;
  Duration time_left(const Timer& timer) const;
  long get(const Thread& thread, const Timer* timer, Address value) const;
  long set(const Thread& thread, Timer* timer, int flags, Address value, Address before);
  void expire(Timer& timer, std::uint64_t count);

  Scheduler& scheduler_;
  std::list<Timer> timers_;  // The timers, in order of creation.
};

}  // namespace faultline::sim::process
