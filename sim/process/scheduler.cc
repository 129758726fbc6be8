#include "sim/process/scheduler.h"

#include <algorithm>
#include <csignal>

#include "base/check.h"

namespace faultline::sim::process {
namespace {

// Calls on regular files do not count as steps, so that a run does not depend on how many files a
// directory has. Only a long series of such calls counts as a step.
constexpr std::int64_t calls_per_step = 5000;
constexpr std::int64_t clock_reads_per_step = 100;
constexpr Ratio preemption{1, 4};
// The supervisor cannot observe some objects that threads wait for. Such a wait is retried after
// other threads have made this many calls.
constexpr std::uint64_t resumes_per_retry = 64;
// A thread that keeps signalling itself lets the others run after this many turns.
constexpr int signalled_turns_max = 16;

bool takes_signal(const Thread& thread, SignalSet pending, const Wait& wait) {
  if (pending == 0 || wait.result) return false;
  const SignalSet unblocked =
      pending & ~(wait.signal_mask ? *wait.signal_mask : thread.tracee.blocked_signals());
  return unblocked != 0 && (unblocked & ~thread.tracee.ignored_signals()) != 0;
}

/// Returns the progress of a partly completed call, or else `result`.
std::optional<long> progress_or(const Thread& thread, std::optional<long> result) {
  return thread.call && thread.call->progress > 0 ? static_cast<long>(thread.call->progress)
                                                  : result;
}

}  // namespace

std::optional<Duration> duration_of(const timespec& time) {
  constexpr std::time_t seconds_max = std::time_t{1} << 32;  // This is about 136 years.
  if (time.tv_sec < 0 || time.tv_nsec < 0 || Duration(time.tv_nsec) >= 1s) return std::nullopt;
  return std::chrono::seconds(std::min(time.tv_sec, seconds_max)) + Duration(time.tv_nsec);
}

std::optional<Duration> duration_of(const timeval& time) {
  if (time.tv_usec < 0 || time.tv_usec >= 1s / 1us) return std::nullopt;
  return duration_of(timespec{time.tv_sec, time.tv_usec * 1000});
}

timespec timespec_of(Duration duration) {
  duration = std::max(duration, Duration{});
  return {duration / 1s, (duration % 1s).count()};
}

timeval timeval_of(Duration duration) {
  const timespec time = timespec_of(duration);
  return {time.tv_sec, time.tv_nsec / 1000};
}

Time deadline_after(const Thread& thread, Duration timeout) {
  return timeout <= Duration{} ? thread.call->began
                               : after(thread.call->began, std::max(timeout, timer_slack));
}

bool is_wall_clock(clockid_t clock) {
  return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE ||
         clock == CLOCK_REALTIME_ALARM || clock == CLOCK_TAI;
}

void Scheduler::begin_anew(RandomStream schedule) {
  schedule_ = schedule;
  cost_.reset();
  calls_since_step_ = 0;
  resumes_ = 0;
  signalled_turns_ = 0;
  expects_signals_ = true;
  for (Thread& thread : threads) thread.resumes_before = 0;
}

Duration Scheduler::reading_of(clockid_t clock) const {
  return is_wall_clock(clock) ? wall() : monotonic();
}

Timeout Scheduler::timeout_at(const Thread& thread, Address address,
                              std::optional<clockid_t> clock) const {
  if (address == 0) return {};
  const std::optional<timespec> given = thread.tracee.get<timespec>(address);
  if (!given) return {-EFAULT};
  const std::optional<Duration> time = duration_of(*given);
  if (!time) return {-EINVAL};

  return {0, clock ? now() + (*time - reading_of(*clock)) : deadline_after(thread, *time),
          clock && is_wall_clock(*clock)};
}

Duration Scheduler::read_clocks() {
  Vdso::Data& data = vdso_.data();
  const Duration of_node = env_.clock.now().time_since_epoch() + uptime + skipped_;
  data.monotonic = std::max(data.monotonic, of_node.count());
  data.wall_offset = (env_.clock.wall_now().time_since_epoch() - of_node).count();
  return Duration(data.wall_offset - std::exchange(wall_offset_, data.wall_offset));
}

void Scheduler::round_wall_clock_down(Duration unit) {
  wall_offset_ = vdso_.data().wall_offset -= (wall() % unit).count();
}

void Scheduler::follow_wall_clock(Duration step) {
  for (Thread& thread : threads) {
    if (thread.wait.follows_wall_clock) thread.wait.deadline -= step;
  }
}

bool Scheduler::waits_for_wall_clock() const {
  return std::ranges::any_of(threads,
                             [](const Thread& one) { return one.wait.follows_wall_clock; });
}

void Scheduler::charge_clock_read() {
  vdso_.data().monotonic += Vdso::read_time;
  if (--vdso_.data().reads_left < 0) yield_turn();
}

void Scheduler::step() {
  if (vdso_.data().reads_left < 0) vdso_.data().monotonic += cost_.next_clock_loop().count();
  vdso_.data().monotonic += cost_.next().count();
  vdso_.data().reads_left = clock_reads_per_step;
  calls_since_step_ = 0;
  if (schedule_.chance(preemption)) is_turn_over_ = true;
}

void Scheduler::yield_turn() {
  step();
  is_turn_over_ = true;
}

void Scheduler::count_call() {
  if (++calls_since_step_ >= calls_per_step) yield_turn();
}

Thread* Scheduler::choose_thread() {
  is_turn_over_ = false;
  wake_retries(resumes_per_retry);
  Thread* thread = random_ready_thread();
  if (thread == nullptr) {
    wake_retries(1);
    if (has_asynchronous_signals_) expect_signals();
    wake_by_signals();
    thread = random_ready_thread();
  }
  if (thread == nullptr) return nullptr;

  if (thread->number == 0) {
    thread->number = ++threads_numbered_;
    if (!thread->is_leader()) thread->inherited_name = thread->tracee.name();
  }
  thread->last_turn = env_.clock.now();
  thread->late_until = {};
  return thread;
}

// A thread begins with the name of its creator, and may take its own at any time.
std::string Scheduler::shared_name_of(Thread& thread) const {
  if (thread.shared_name) return *thread.shared_name;
  if (thread.is_leader()) return "";
  const std::string name = thread.tracee.name();
  if (name == Tracee(thread.process->id).name()) return "";
  if (name != thread.inherited_name) thread.shared_name = shared_thread_name(name);
  return shared_thread_name(name);
}

std::vector<ThreadName> Scheduler::threads_at_work(Duration within) {
  std::vector<ThreadName> names;
  for (Thread& thread : threads) {
    if (thread.number == 0 || thread.state == Thread::State::ended ||
        env_.clock.now() - thread.last_turn > within)
      continue;
    thread.shared_name.reset();  // It may have renamed itself.
    names.push_back({shared_name_of(thread), thread.number});
  }
  return names;
}

void Scheduler::number_threads_anew() {
  threads_numbered_ = 0;
  for (Thread& thread : threads) {
    if (thread.state == Thread::State::ended) continue;
    thread.number = ++threads_numbered_;
    thread.shared_name.reset();
    thread.inherited_name.clear();
    thread.last_turn = env_.clock.now();
    thread.was_woken = false;
  }
}

void Scheduler::set_lateness(const std::string& id, std::optional<Lateness> lateness) {
  if (lateness) {
    latenesses_.insert_or_assign(id, *std::move(lateness));
    return;
  }
  latenesses_.erase(id);
  // A delay must not outlast its fault, or the healed server would still be slow.
  for (Thread& thread : threads) {
    if (thread.late_by == id) thread.late_until = std::min(thread.late_until, now());
  }
}

// Draws the delay of a thread that has just been woken. A signal ends the delay.
bool Scheduler::is_late(Thread& thread) {
  if (std::exchange(thread.was_woken, false)) {
    for (auto& [id, lateness] : latenesses_) {
      const bool is_hit = lateness.shared_name.empty()
                              ? lateness.numbers.contains(thread.number)
                              : shared_name_of(thread) == lateness.shared_name;
      if (!is_hit) continue;
      const auto until = now() + lateness.delays.between(Duration{}, lateness.longest);
      if (until > now() && !thread.is_signalled) lateness.on_delay();
      if (until <= thread.late_until) continue;
      thread.late_until = until;
      thread.late_by = id;
    }
  }
  return thread.late_until > now() && !thread.is_signalled;
}

// The kernel delivers a signal to the first running thread that does not block the signal. So the
// intended receiver runs first.
Thread* Scheduler::random_ready_thread() {
  std::vector<Thread*> ready;
  for (Thread& thread : threads) {
    if (thread.state != Thread::State::ready || is_late(thread)) continue;
    if (thread.is_signalled && ++signalled_turns_ <= signalled_turns_max) return &thread;
    // Another thread may take a signal of the process meanwhile, and wake_by_signals() looks again.
    if (thread.is_signalled && thread.tracee.pending_signals() != 0) thread.is_signalled = false;
    ready.push_back(&thread);
  }

  signalled_turns_ = 0;
  if (ready.empty()) return nullptr;
  return ready.size() == 1 ? ready.front() : ready[schedule_.below(ready.size())];
}

std::optional<Outcome> Scheduler::begin_wait(Thread& thread, Wait wait) {
  if (wait.signal_mask)
    thread.is_signalled = takes_signal(thread, thread.tracee.pending_signals(), wait);
  if (thread.is_signalled && !wait.result) {
    if (const std::optional<long> result = progress_or(thread, wait.on_signal)) return *result;
    thread.tracee.rewind();
    thread.tracee.interrupt();
    return Native{};
  }

  if (wait.deadline <= now()) {
    ENSURE(wait.on_timeout.has_value());
    is_turn_over_ = true;
    return *progress_or(thread, wait.on_timeout);
  }

  thread.tracee.rewind();
  thread.call->has_waited = true;
  thread.wait = std::move(wait);
  thread.state = Thread::State::waiting;
  thread.is_signalled = false;
  thread.resumes_before = resumes_;
  return std::nullopt;
}

void Scheduler::wake(Thread& thread, std::optional<long> result) {
  ENSURE(thread.state == Thread::State::waiting);
  thread.state = Thread::State::ready;
  // The end of a disk operation and a retry are steps of one call, and no new reason to run.
  thread.was_woken = !thread.wait.result && thread.wait.until != Wait::Until::others_ran;
  if (thread.call) thread.call->result = result;
  thread.wait = {};
}

void Scheduler::wake_parents() {
  for (Thread& thread : threads) {
    if (thread.wait.until == Wait::Until::child_changes) wake(thread);
  }
}

void Scheduler::wake_retries(std::uint64_t resumes_min) {
  for (Thread& thread : threads) {
    if (thread.wait.until == Wait::Until::others_ran &&
        resumes_ - thread.resumes_before >= resumes_min)
      wake(thread);
  }
}

void Scheduler::add_waits(std::vector<pollfd>& files) const {
  for (const Thread& thread : threads) {
    for (const FileWait& wait : thread.wait.files)
      files.push_back({wait.file.number(), wait.events, 0});
  }
}

void Scheduler::wake_by_files(std::span<const pollfd> files) {
  for (Thread& thread : threads) {
    const std::span<const pollfd> own = files.first(thread.wait.files.size());
    files = files.subspan(own.size());
    if (std::ranges::any_of(own, [](const pollfd& file) { return file.revents != 0; }))
      wake(thread);
  }
}

void Scheduler::wake_by_time() {
  for (Thread& thread : threads) {
    if (thread.wait.result && thread.wait.result->has_value()) wake(thread, *thread.wait.result);
    if (thread.wait.deadline <= now()) wake(thread, progress_or(thread, thread.wait.on_timeout));
  }
}

Time Scheduler::next_deadline() const {
  Time next = no_deadline;
  for (const Thread& thread : threads) {
    const bool is_held = thread.state == Thread::State::ready && thread.late_until != Time{};
    next = std::min(next, is_held ? thread.late_until : thread.wait.deadline);
  }
  return next;
}

// Chooses one thread to receive a pending signal, and checks again after that thread's turn. Like
// Linux, it prefers the oldest thread.
void Scheduler::wake_by_signals() {
  using enum Thread::State;
  if (!std::exchange(expects_signals_, false)) return;

  for (Thread& thread : threads) {
    const SignalSet pending = thread.tracee.pending_signals();
    if (thread.state == stopped && (pending & signal_bit(SIGCONT)) != 0) {
      thread.state = ready;
      wake_parents();
    }

    const bool can_run = thread.state == ready || thread.state == waiting;
    const bool is_chosen =
        can_run && !expects_signals_ && takes_signal(thread, pending, thread.wait);
    if (is_chosen) thread.is_signalled = expects_signals_ = true;
    if (thread.state == waiting && (is_chosen || (pending & thread.wait.awaited_signals) != 0))
      wake(thread);
  }
}

void Scheduler::fail(std::string what, Errc code) {
  if (!end) end = Error(code, "the program " + std::move(what));
}

}  // namespace faultline::sim::process
