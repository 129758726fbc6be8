#include "sim/process/calls/timers.h"

#include <sys/time.h>
#include <sys/timerfd.h>

#include <algorithm>

#include "sim/process/calls/clocks.h"

namespace faultline::sim::process {
namespace {

void take_byte(const Descriptor& pipe) {
  char byte = 0;
  if (pipe.is_ready(POLLIN)) std::ignore = ::read(pipe.number(), &byte, 1);
}

}  // namespace

Timers::Timer* Timers::find(Kind kind, const Process* process, std::int64_t id) {
  const auto found = std::ranges::find_if(timers_, [&](const Timer& timer) {
    return timer.kind == kind && timer.process == process && timer.id == id;
  });
  return found == timers_.end() ? nullptr : &*found;
}

Timers::Timer* Timers::find_file(const struct stat& status) {
  Timer* timer = find(Kind::file, nullptr, static_cast<std::int64_t>(status.st_ino));
  return timer != nullptr && timer->pipe.status().st_dev == status.st_dev ? timer : nullptr;
}

Timers::Timer& Timers::interval_timer(const Thread& thread, int which) {
  if (Timer* timer = find(Kind::interval, thread.process.get(), which)) return *timer;
  const clockid_t clock = which == ITIMER_REAL ? CLOCK_MONOTONIC : CLOCK_PROCESS_CPUTIME_ID;
  return timers_.emplace_back(Timer{Kind::interval, thread.process.get(), which, clock});
}

Time Timers::now_of(const Timer& timer) const {
  return is_processor_clock(timer.clock) ? Time(timer.process->processor_time) : scheduler_.now();
}

Time Timers::due_after(const Timer& timer, Duration delay) const {
  return delay == Duration{} ? no_deadline : after(now_of(timer), std::max(delay, timer_slack));
}

Duration Timers::time_left(const Timer& timer) const {
  return timer.due == no_deadline ? Duration{} : std::max<Duration>(timer.due - now_of(timer), 1us);
}

long Timers::get(const Thread& thread, const Timer* timer, Address value) const {
  if (timer == nullptr) return -EINVAL;
  return thread.tracee.put_output(
      value, itimerspec{timespec_of(timer->interval), timespec_of(time_left(*timer))});
}

long Timers::set(const Thread& thread, Timer* timer, int flags, Address value, Address before) {
  const std::optional<itimerspec> given = thread.tracee.get<itimerspec>(value);
  if (!given) return -EFAULT;
  const std::optional<Duration> time = duration_of(given->it_value);
  const std::optional<Duration> interval = duration_of(given->it_interval);
  if (!time || !interval) return -EINVAL;
  if (const long error = get(thread, timer, before)) return error;

  static_assert(TIMER_ABSTIME == TFD_TIMER_ABSTIME);
  const bool is_absolute = (flags & TIMER_ABSTIME) != 0 && *time != Duration{};
  const Duration reading = is_processor_clock(timer->clock) ? timer->process->processor_time
                                                            : scheduler_.reading_of(timer->clock);
  timer->due = is_absolute ? now_of(*timer) + (*time - reading) : due_after(*timer, *time);
  timer->follows_wall_clock = is_absolute && is_wall_clock(timer->clock);
  timer->interval = *interval;
  timer->expirations = 0;
  return 0;
}

Outcome Timers::alarm(Thread& thread, unsigned seconds) {
  Timer& timer = interval_timer(thread, ITIMER_REAL);
  const Duration left = time_left(timer);
  timer.due = due_after(timer, std::chrono::seconds(seconds));
  timer.interval = {};
  return std::chrono::ceil<std::chrono::seconds>(left).count();
}

Outcome Timers::getitimer(Thread& thread, int which, Address value) {
  if (which < ITIMER_REAL || which > ITIMER_PROF) return -EINVAL;
  const Timer& timer = interval_timer(thread, which);
  return thread.tracee.put_output(
      value, itimerval{timeval_of(timer.interval), timeval_of(time_left(timer))});
}

Outcome Timers::setitimer(Thread& thread, int which, Address value, Address before) {
  const itimerval given = thread.tracee.get<itimerval>(value).value_or(itimerval{});
  const std::optional<Duration> delay = duration_of(given.it_value);
  const std::optional<Duration> interval = duration_of(given.it_interval);
  if (!delay || !interval) return -EINVAL;
  if (const long error = std::get<long>(getitimer(thread, which, before))) return error;

  Timer& timer = interval_timer(thread, which);
  timer.due = due_after(timer, *delay);
  timer.interval = *delay == Duration{} ? Duration{} : *interval;
  return 0;
}

// The kernel checks the arguments and chooses the id, but the kernel's timer is never started.
Outcome Timers::timer_create(Thread& thread, clockid_t clock, Address event, Address id) {
  if (const long error = thread.tracee.carry_out()) return error;
  const int number = thread.tracee.get<int>(id).value_or(0);
  Timer& timer = timers_.emplace_back(Timer{Kind::posix, thread.process.get(), number, clock});
  timer.signal = SIGALRM;
  timer.value.sival_int = number;

  const std::optional<sigevent> asked = thread.tracee.get<sigevent>(event);
  if (!asked) return 0;
  timer.signal = asked->sigev_notify == SIGEV_NONE ? 0 : asked->sigev_signo;
  timer.value = asked->sigev_value;
  if (asked->sigev_notify != SIGEV_THREAD_ID) return 0;

  for (const Thread& other : scheduler_.threads) {
    if (other.process == thread.process && other.tracee.id_in_container() == asked->_sigev_un._tid)
      timer.signalled_thread = other.tracee.id();
  }
  return 0;
}

Outcome Timers::timer_settime(Thread& thread, int id, int flags, Address value, Address before) {
  return set(thread, find(Kind::posix, thread.process.get(), id), flags, value, before);
}

Outcome Timers::timer_gettime(Thread& thread, int id, Address value) {
  return get(thread, find(Kind::posix, thread.process.get(), id), value);
}

Outcome Timers::timer_getoverrun(Thread& thread, int id) {
  const Timer* timer = find(Kind::posix, thread.process.get(), id);
  return timer == nullptr ? -EINVAL : std::max(static_cast<long>(timer->expirations) - 1, 0L);
}

Outcome Timers::timer_delete(Thread& thread, int id) {
  const Timer* deleted = find(Kind::posix, thread.process.get(), id);
  timers_.remove_if([&](const Timer& timer) { return &timer == deleted; });
  return Native{};
}

Outcome Timers::timerfd_create(Thread& thread, clockid_t clock, int flags) {
  const bool is_known =
      clock == CLOCK_REALTIME || clock == CLOCK_MONOTONIC || clock == CLOCK_BOOTTIME;
  if (!is_known || (flags & ~(TFD_NONBLOCK | TFD_CLOEXEC)) != 0) return -EINVAL;

  // Drop the timerfds that the program has closed.
  timers_.remove_if([](const Timer& timer) { return timer.pipe.is_ready(0); });

  const Address ends = thread.process->scratch();
  if (const long error = thread.tracee.call(SYS_pipe2, ends, flags)) return error;
  const auto [reading, writing] =
      thread.tracee.get<std::array<int, 2>>(ends).value_or(std::array{-1, -1});
  Descriptor pipe = thread.process->borrow(writing);
  thread.tracee.call(SYS_close, writing);

  Timer& timer = timers_.emplace_back(
      Timer{Kind::file, nullptr, static_cast<std::int64_t>(pipe.status().st_ino), clock});
  timer.pipe = std::move(pipe);
  return reading;
}

Outcome Timers::timerfd_settime(Thread& thread, int file, int flags, Address value,
                                Address before) {
  const Descriptor pipe = thread.process->borrow(file);
  if (!pipe) return -EBADF;
  if (const long error = set(thread, find_file(pipe.status()), flags, value, before)) return error;

  take_byte(pipe);
  fire();
  return 0;
}

Outcome Timers::timerfd_gettime(Thread& thread, int file, Address value) {
  const Descriptor pipe = thread.process->borrow(file);
  return pipe ? get(thread, find_file(pipe.status()), value) : -EBADF;
}

std::optional<long> Timers::read(const Thread& thread, const Descriptor& file,
                                 const struct stat& status, std::span<const Region> regions) {
  Timer* timer = find_file(status);
  if (timer == nullptr) return std::nullopt;
  if (total_size(regions) < sizeof timer->expirations) return -EINVAL;
  if (timer->expirations == 0) return std::nullopt;

  take_byte(file);
  const std::uint64_t count = std::exchange(timer->expirations, 0);
  return thread.tracee.scatter(regions, {reinterpret_cast<const char*>(&count), sizeof count});
}

void Timers::expire(Timer& timer, std::uint64_t count) {
  if (timer.kind == Kind::file) {
    const bool is_closed = timer.pipe.is_ready(0);
    if (is_closed) timer.due = no_deadline;
    if (!is_closed && timer.expirations == 0) std::ignore = ::write(timer.pipe.number(), ".", 1);
    timer.expirations += count;
    return;
  }

  scheduler_.expect_signals();
  const pid_t process = timer.process->id;
  constexpr int signals_of_interval_timers[] = {SIGALRM, SIGVTALRM, SIGPROF};
  if (timer.kind == Kind::interval) ::kill(process, signals_of_interval_timers[timer.id]);
  if (timer.signal == 0) return;

  // A timer has at most one signal in the queue, and counts the other expirations as overruns.
  const Tracee receiver(timer.signalled_thread != 0 ? timer.signalled_thread : process);
  const bool is_queued =
      timer.expirations > 0 && (receiver.pending_signals() & signal_bit(timer.signal)) != 0;
  timer.expirations = is_queued ? timer.expirations + count : count;
  if (is_queued) return;

  siginfo_t details{};
  details.si_signo = timer.signal;
  details.si_code = SI_TIMER;
  details.si_timerid = static_cast<int>(timer.id);
  details.si_value = timer.value;
  if (timer.signalled_thread != 0) {
    ::syscall(SYS_rt_tgsigqueueinfo, process, timer.signalled_thread, timer.signal, &details);
  } else {
    ::syscall(SYS_rt_sigqueueinfo, process, timer.signal, &details);
  }
}

bool Timers::fire() {
  bool has_fired = false;
  for (Timer& timer : timers_) {
    const Time now = now_of(timer);
    if (timer.due > now) continue;

    const bool repeats = timer.interval > Duration{};
    const std::int64_t count = repeats ? 1 + (now - timer.due) / timer.interval : 1;
    timer.due =
        repeats ? std::max(timer.due + count * timer.interval, now + timer_slack) : no_deadline;
    expire(timer, static_cast<std::uint64_t>(count));
    has_fired = true;
  }
  return has_fired;
}

Time Timers::next_deadline() const {
  Time next = no_deadline;
  for (const Timer& timer : timers_) {
    if (!is_processor_clock(timer.clock)) next = std::min(next, timer.due);
  }
  return next;
}

void Timers::follow_wall_clock(Duration step) {
  for (Timer& timer : timers_) {
    if (timer.follows_wall_clock && timer.due != no_deadline) timer.due -= step;
  }
}

bool Timers::waits_for_wall_clock() const {
  return std::ranges::any_of(
      timers_, [](const Timer& one) { return one.follows_wall_clock && one.due != no_deadline; });
}

void Timers::on_exec(const Process& process) {
  timers_.remove_if(
      [&](const Timer& timer) { return timer.process == &process && timer.kind == Kind::posix; });
}

void Timers::on_end(const Process& process) {
  timers_.remove_if([&](const Timer& timer) { return timer.process == &process; });
}

}  // namespace faultline::sim::process
