// The supervisor's answers to the calls that read the time or wait for it: clocks, sleeps, timers and futexes.
#include <linux/futex.h>
#include <sys/eventfd.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <csignal>

#include "sim/process/supervisor.h"

namespace faultline::sim::process {
namespace {

// Linux lets a timer be so late. Here it keeps a loop of tiny sleeps from taking millions of calls for each second.
constexpr Duration timer_slack = 50us;

bool is_wall_clock(std::uint64_t argument) {
  const auto clock = static_cast<clockid_t>(argument);
  return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_REALTIME_ALARM || clock == CLOCK_TAI;
}

timeval timeval_of(Duration time) { return {time / 1s, time % 1s / 1us}; }

}  // namespace

Duration Supervisor::duration_of(const timespec& time) {
  constexpr std::time_t seconds_max = std::time_t{1} << 32;  // 136 years
  return std::chrono::seconds(std::clamp<std::time_t>(time.tv_sec, 0, seconds_max)) + Duration(time.tv_nsec % 1'000'000'000);
}

timespec Supervisor::timespec_of(Duration duration) {
  duration = std::max(duration, Duration{});
  return {duration / 1s, (duration % 1s).count()};
}

Time Supervisor::end_of(const Thread& thread, Duration length) {
  return length <= Duration{} ? thread.called_at : after(thread.called_at, std::max(length, timer_slack));
}

// The time at which one of the program's clocks will have that reading.
Time Supervisor::instant_of(Duration reading, bool is_wall) const {
  return Time(reading - uptime - (is_wall ? wall_offset() : Duration{}));
}

Answer Supervisor::read_clock(Thread& thread) {
  yield_turn();
  const Tracee& tracee = thread.tracee;
  const Tracee::Arguments arguments = tracee.arguments();
  const Duration monotonic = now().time_since_epoch() + uptime;
  const Duration wall = monotonic + wall_offset();
  if (tracee.call_number() == SYS_time) return arguments[0] == 0 || tracee.put(arguments[0], wall / 1s) ? wall / 1s : -EFAULT;
  if (tracee.call_number() == SYS_gettimeofday)
    return arguments[0] == 0 || tracee.put(arguments[0], timeval_of(wall)) ? 0 : -EFAULT;
  const auto clock = static_cast<clockid_t>(arguments[0]);
  const bool is_processor_time = clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID;
  const Duration reading = is_processor_time ? now() - started_ : is_wall_clock(arguments[0]) ? wall : monotonic;
  return tracee.put(arguments[1], timespec_of(reading)) ? 0 : -EFAULT;
}

Answer Supervisor::sleep(Thread& thread) {
  yield_turn();
  const Tracee::Arguments arguments = thread.tracee.arguments();
  const bool has_clock = thread.tracee.call_number() == SYS_clock_nanosleep;
  const bool is_absolute = has_clock && (arguments[1] & TIMER_ABSTIME) != 0;
  const std::optional<timespec> asked = thread.tracee.get<timespec>(arguments[has_clock ? 2 : 0]);
  if (!asked) return -EFAULT;
  const Duration time = duration_of(*asked);
  const Time deadline = is_absolute ? instant_of(time, is_wall_clock(arguments[0])) : end_of(thread, time);
  if (deadline <= now()) return 0;
  if (!thread.is_signalled) return Block{.deadline = deadline};
  if (!is_absolute) thread.tracee.put(arguments[has_clock ? 3 : 1], timespec_of(deadline - now()));
  return -EINTR;
}

// futex(2) allows a waiter to wake up without a reason. So what would be moved to another futex is woken instead.
Answer Supervisor::futex(Thread& thread) {
  step();
  const auto [address, operation, value, timeout, other_address, last] = thread.tracee.arguments();
  const int command = static_cast<int>(operation) & FUTEX_CMD_MASK;
  const bool has_bits = command == FUTEX_WAIT_BITSET || command == FUTEX_WAKE_BITSET;
  const std::uint32_t bits = has_bits ? static_cast<std::uint32_t>(last) : FUTEX_BITSET_MATCH_ANY;
  const bool is_private = (operation & FUTEX_PRIVATE_FLAG) != 0;
  const Process* scope = is_private ? thread.process.get() : nullptr;
  switch (command) {
    case FUTEX_WAKE:
    case FUTEX_WAKE_BITSET: return wake_futex(scope, address, bits, is_private ? static_cast<int>(value) : INT_MAX);
    case FUTEX_REQUEUE:
    case FUTEX_CMP_REQUEUE: return wake_futex(scope, address, bits, INT_MAX);
    case FUTEX_WAIT:
    case FUTEX_WAIT_BITSET: break;
    default: return -ENOSYS;  // priority inheritance, as in a kernel that was built without it
  }
  if (thread.was_woken) return 0;
  Time deadline = no_deadline;
  if (const std::optional<timespec> time = timeout != 0 ? thread.tracee.get<timespec>(timeout) : std::nullopt) {
    const Duration length = duration_of(*time);
    deadline = has_bits ? instant_of(length, (operation & FUTEX_CLOCK_REALTIME) != 0) : end_of(thread, length);
  }
  const std::optional<std::uint32_t> present = thread.tracee.get<std::uint32_t>(address);
  if (present != static_cast<std::uint32_t>(value)) return present ? -EAGAIN : -EFAULT;
  if (deadline <= now()) return -ETIMEDOUT;
  if (thread.is_signalled) return -EINTR;
  return Block{.deadline = deadline, .futex = address, .futex_bits = bits};
}

// `process`: nullptr for a futex that processes may share. They have it at the same address if they have inherited it.
long Supervisor::wake_futex(const Process* process, Address address, std::uint32_t bits, std::int64_t at_most) {
  std::vector<Thread*> waiters;
  for (Thread& thread : threads_) {
    const bool waits = thread.state == Thread::State::blocked && thread.block.futex == address;
    if (waits && (thread.block.futex_bits & bits) != 0 && (process == nullptr || thread.process.get() == process))
      waiters.push_back(&thread);
  }
  std::ranges::sort(waiters, {}, &Thread::called_at);  // each wait is a step, so no two have the same time
  waiters.resize(static_cast<std::size_t>(std::min(std::ssize(waiters), std::max<std::int64_t>(at_most, 1))));
  for (Thread* waiter : waiters) {
    waiter->state = Thread::State::ready;
    waiter->was_woken = true;
  }
  return std::ssize(waiters);
}

// alarm, setitimer and getitimer. Timers of processor time, which profilers use, never fire.
Answer Supervisor::set_alarm(Thread& thread) {
  const Tracee& tracee = thread.tracee;
  const Tracee::Arguments arguments = tracee.arguments();
  Timer unused;
  const bool is_alarm = tracee.call_number() == SYS_alarm;
  Timer& timer = is_alarm || static_cast<int>(arguments[0]) == ITIMER_REAL ? timers_[{thread.process->id, -1}] : unused;
  const Duration left = timer.due == no_deadline ? Duration{} : std::max<Duration>(timer.due - now(), 1us);
  const itimerval before{timeval_of(timer.interval), timeval_of(left)};
  if (tracee.call_number() == SYS_getitimer) return tracee.put(arguments[1], before) ? 0 : -EFAULT;
  const itimerval asked = is_alarm ? itimerval{{}, {static_cast<unsigned>(arguments[0]), 0}}
                                   : tracee.get<itimerval>(arguments[1]).value_or(itimerval{});
  const Duration delay = duration_of({asked.it_value.tv_sec, asked.it_value.tv_usec * 1000});
  timer.due = delay == Duration{} ? no_deadline : end_of(thread, delay);
  timer.interval = duration_of({asked.it_interval.tv_sec, asked.it_interval.tv_usec * 1000});
  if (is_alarm) return std::chrono::ceil<std::chrono::seconds>(left).count();
  return arguments[2] == 0 || tracee.put(arguments[2], before) ? 0 : -EFAULT;
}

// The program gets an eventfd, which is read in the same way. The supervisor counts it up.
Answer Supervisor::use_timerfd(Thread& thread) {
  Tracee& tracee = thread.tracee;
  const Tracee::Arguments arguments = tracee.arguments();
  if (tracee.call_number() == SYS_timerfd_create) {
    const long file = tracee.call(SYS_eventfd2, {0, arguments[1]});
    if (file >= 0) timers_[{thread.process->id, file}] = {.is_wall = is_wall_clock(arguments[0])};
    return file;
  }
  const auto found = timers_.find({thread.process->id, static_cast<int>(arguments[0])});
  if (found == timers_.end()) return -EINVAL;
  Timer& timer = found->second;
  const itimerspec before{timespec_of(timer.interval), timespec_of(timer.due == no_deadline ? Duration{} : timer.due - now())};
  if (tracee.call_number() == SYS_timerfd_gettime) return tracee.put(arguments[1], before) ? 0 : -EFAULT;
  const std::optional<itimerspec> asked = tracee.get<itimerspec>(arguments[2]);
  if (!asked) return -EFAULT;
  timer.counter = thread.process->borrow(arguments[0]);
  pollfd expired{timer.counter.number(), POLLIN, 0};
  std::uint64_t expirations = 0;
  if (::poll(&expired, 1, 0) > 0 && ::read(expired.fd, &expirations, sizeof expirations) < 0) return -EINVAL;
  const Duration time = duration_of(asked->it_value);
  timer.due = (arguments[1] & TFD_TIMER_ABSTIME) != 0 ? instant_of(time, timer.is_wall) : end_of(thread, time);
  if (time == Duration{}) timer.due = no_deadline;
  timer.interval = duration_of(asked->it_interval);
  return arguments[3] == 0 || tracee.put(arguments[3], before) ? 0 : -EFAULT;
}

void Supervisor::fire_timers() {
  for (auto& [key, timer] : timers_) {
    if (timer.due > now()) continue;
    const bool repeats = timer.interval > Duration{};
    const std::int64_t expirations = repeats ? 1 + (now() - timer.due) / timer.interval : 1;
    timer.due = repeats ? std::max(timer.due + expirations * timer.interval, now() + timer_slack) : no_deadline;
    if (timer.counter) {
      ::eventfd_write(timer.counter.number(), static_cast<eventfd_t>(expirations));
    } else {
      ::kill(key.first, SIGALRM);
      may_have_signals_ = true;
    }
  }
}

}  // namespace faultline::sim::process
