#include "sim/process/supervisor.h"

#include <fmt/format.h>
#include <sys/ptrace.h>
#include <sys/wait.h>

#include <algorithm>
#include <csignal>
#include <fstream>

#include "sim/process/filter.h"

namespace faultline::sim::process {
namespace {

// A step costs more the longer the program has been busy. So a loop that polls without rest still sees minutes pass, after a
// bounded number of calls.
constexpr Duration step_time_min = 1us;
constexpr Duration step_time_max = 2ms;
constexpr std::int64_t steps_per_microsecond = 64;

// Calls on regular files are no steps, so that a run does not depend on how many files a directory has. Only a loop of them is.
constexpr std::int64_t calls_per_step = 5000;
constexpr std::int64_t clock_reads_per_step = 100;
constexpr Ratio preemption{1, 4};

// The program's clock runs ahead of the node's while it works. Beyond this lead, the world catches up.
constexpr Duration lead_max = 100us;
// What the program has written just before its end still leaves the machine.
constexpr Duration linger_time = 1ms;

// Of real time.
constexpr std::time_t spin_seconds_max = 10;
constexpr int blocked_seconds_max = 10;

std::time_t processor_seconds_of(pid_t process) {
  clockid_t clock{};
  timespec used{};
  if (::clock_getcpuclockid(process, &clock) == 0) ::clock_gettime(clock, &used);
  return used.tv_sec;
}

// The system call in which the thread sleeps; nothing if it runs.
std::optional<long> call_in_kernel(pid_t thread) {
  long number = -1;
  return std::ifstream(fmt::format("/proc/{}/syscall", thread)) >> number && number >= 0 ? std::optional(number) : std::nullopt;
}

}  // namespace

Supervisor::Supervisor(Env& env, Container& container, const OnLine& on_line, std::uint64_t start)
    : env_(env),
      container_(container),
      started_(env.clock.now()),
      schedule_(env.random.child(std::to_string(start)).stream("threads")),
      entropy_(env.random.child(std::to_string(start)).stream("entropy")),
      output_(Output::standard, on_line),
      errors_(Output::error, on_line),
      sockets_(env, container.options(), changed_) {
  if (container.options().has_disk) data_.emplace(env, container, changed_);
}

Supervisor::~Supervisor() noexcept(false) { kill_all(); }

// The fibers of sockets and syncs end here, because the destructor runs where it must not suspend.
Result<Exit> Supervisor::run() {
  Result<Exit> end = run_to_end();
  sockets_.close_all();
  if (data_) data_->close();
  return end;
}

Result<Exit> Supervisor::run_to_end() {
  if (vdso_.segment() < 0) return Error(Errc::unsupported, "this machine refuses shared memory (shmget)");
  if (data_) TRY(data_->restore());
  if (end_) return *end_;
  first_process_ = TRY(container_.spawn());
  add_thread(first_process_, nullptr);
  while (!end_) {
    read_clocks();
    fire_timers();
    wake_threads();
    if (Thread* thread = choose_thread()) {
      run_turn(*thread);
      threads_.remove_if([](const Thread& one) { return one.state == Thread::State::ended; });
      if (now() - env_.clock.now() > lead_max) TRY(sleep_until(now()));
      continue;
    }
    busy_steps_ = 0;
    if (const Result<> woken = changed_.wait(next_deadline()); !woken && woken.error() == Errc::cancelled) return woken.error();
  }
  kill_all();
  output_.finish();
  errors_.finish();
  wake_threads();
  TRY(sleep_until(env_.clock.now() + linger_time));
  return *end_;
}

void Supervisor::terminate() {
  if (!end_ && first_process_ == 0) end_ = Exit{.signal = SIGTERM};  // its files are still being restored
  if (end_) return;
  ::kill(first_process_, SIGTERM);
  may_have_signals_ = true;
  changed_.notify_all();
}

void Supervisor::read_clocks() {
  Vdso::Data& data = vdso_.data();
  const Duration monotonic = env_.clock.now().time_since_epoch() + uptime;
  data.monotonic = std::max(data.monotonic, monotonic.count());
  data.wall_offset = (env_.clock.wall_now().time_since_epoch() - monotonic).count();
}

void Supervisor::step() {
  vdso_.data().monotonic += std::min(step_time_min * (1 + ++busy_steps_ / steps_per_microsecond), step_time_max).count();
  vdso_.data().reads_left = clock_reads_per_step;
  calls_since_step_ = 0;
  if (schedule_.chance(preemption)) is_turn_over_ = true;
}

void Supervisor::yield_turn() {
  step();
  is_turn_over_ = true;
}

// One poll() covers the files of all blocked threads, and those of the sockets' fibers.
void Supervisor::wake_threads() {
  std::vector<pollfd> files;
  for (const Thread& thread : threads_) {
    if (thread.state != Thread::State::blocked) continue;
    for (const FileWait& wait : thread.block.files) files.push_back({wait.file.number(), wait.events, 0});
  }
  const std::size_t of_threads = files.size();
  sockets_.add_waits(files);
  if (!files.empty()) TEMP_FAILURE_RETRY(::poll(files.data(), files.size(), 0));
  sockets_.wake(std::span(files).subspan(of_threads));
  auto file = files.begin();
  for (Thread& thread : threads_) {
    if (thread.state != Thread::State::blocked) continue;
    const auto end = file + std::ssize(thread.block.files);
    const bool has_synced = thread.sync_result != nullptr && thread.sync_result->has_value();
    if (has_synced || thread.block.deadline <= now() ||
        std::any_of(file, end, [](const pollfd& one) { return one.revents != 0; }))
      thread.state = Thread::State::ready;
    file = end;
  }
}

Thread* Supervisor::choose_thread() {
  if (Thread* thread = signalled_thread()) return thread;
  std::vector<Thread*> ready;
  for (Thread& thread : threads_) {
    if (thread.state == Thread::State::ready) ready.push_back(&thread);
  }
  if (ready.size() <= 1) return ready.empty() ? nullptr : ready.front();
  return ready[schedule_.below(ready.size())];
}

// The kernel gives a signal to the first thread that runs and does not block it. Like Linux, this prefers the oldest thread.
Thread* Supervisor::signalled_thread() {
  if (!std::exchange(may_have_signals_, false)) return nullptr;
  for (Thread& thread : threads_) {
    const SignalSets signals = thread.tracee.signals();
    if ((signals.pending & (signals.blocked | ~signals.ignored)) != 0) may_have_signals_ = true;
    const std::uint64_t deliverable = ~signals.ignored & ~thread.block.signal_mask.value_or(signals.blocked);
    if (thread.state == Thread::State::in_vfork || (signals.pending & (deliverable | thread.block.awaited_signals)) == 0)
      continue;
    thread.is_signalled = true;
    thread.state = Thread::State::ready;
    return &thread;
  }
  return nullptr;
}

Time Supervisor::next_deadline() const {
  Time next = no_deadline;
  for (const Thread& thread : threads_) {
    if (thread.state == Thread::State::blocked) next = std::min(next, thread.block.deadline);
  }
  for (const auto& [key, timer] : timers_) next = std::min(next, timer.due);
  return next;
}

void Supervisor::run_turn(Thread& thread) {
  is_turn_over_ = false;
  while (thread.state == Thread::State::ready && !end_) {
    if (thread.has_call && !answer_call(thread)) return;
    thread.is_signalled = false;
    thread.tracee.resume(std::exchange(thread.signal, 0));
    const std::optional<int> status = await_stop(thread);
    if (!status) return;
    if (!WIFSTOPPED(*status)) return on_end(thread, *status);
    thread.tracee.load();
    switch (const int event = *status >> 16) {
      case 0: on_signal(thread, WSTOPSIG(*status)); break;
      case PTRACE_EVENT_SECCOMP:
        thread.has_call = true;
        thread.called_at = now();
        thread.was_woken = false;
        break;
      case PTRACE_EVENT_CLONE:
      case PTRACE_EVENT_FORK:
      case PTRACE_EVENT_VFORK: on_new_thread(thread, event); break;
      case PTRACE_EVENT_EXEC: on_exec(thread); break;
      default: break;  // a stop for job control, which is not simulated
    }
    if (is_turn_over_) return;
  }
}

// Returns: whether the thread can go on.
bool Supervisor::answer_call(Thread& thread) {
  thread.block = {};
  if (++calls_since_step_ >= calls_per_step) yield_turn();
  Answer answer = handle(thread);
  if (Block* block = std::get_if<Block>(&answer)) {
    thread.block = std::move(*block);
    thread.state = Thread::State::blocked;
    thread.is_signalled = false;
    return false;
  }
  if (const long* result = std::get_if<long>(&answer)) thread.tracee.finish(*result);
  thread.has_call = false;
  return !end_ && thread.state == Thread::State::ready;
}

// The instructions rdtsc and rdtscp raise SIGSEGV here. The counter that they get runs at 1 GHz.
void Supervisor::on_signal(Thread& thread, int signal) {
  user_regs_struct& registers = thread.tracee.registers;
  const std::uint32_t code = signal == SIGSEGV ? thread.tracee.get<std::uint32_t>(registers.rip).value_or(0) : 0;
  const bool is_rdtscp = (code & 0xffffff) == 0xf9010f;
  if ((code & 0xffff) != 0x310f && !is_rdtscp) {
    thread.signal = signal;
    return;
  }
  if (--vdso_.data().reads_left < 0) yield_turn();
  const auto counter = static_cast<std::uint64_t>(vdso_.data().monotonic += Vdso::read_time);
  registers.rax = counter & 0xffffffff;
  registers.rdx = counter >> 32;
  if (is_rdtscp) registers.rcx = 0;
  registers.rip += is_rdtscp ? 3 : 2;
  thread.tracee.store();
}

// Returns: the status of waitpid(); nothing if the thread does not come back.
std::optional<int> Supervisor::await_stop(Thread& thread) {
  sigset_t child;
  ::sigemptyset(&child);
  ::sigaddset(&child, SIGCHLD);
  const pid_t id = thread.tracee.id();
  std::optional<std::time_t> first_used;
  for (int blocked_seconds = 0;;) {
    constexpr timespec second{1, 0};
    const bool is_late = ::sigtimedwait(&child, nullptr, &second) < 0 && errno == EAGAIN;
    int status = 0;
    if (::waitpid(id, &status, __WALL | WNOHANG) == id) return status;
    // The end of a leader is only reported after the ends of all other threads of its process.
    reap_siblings(thread);
    if (::waitpid(id, &status, __WALL | WNOHANG) == id) return status;
    if (!is_late) continue;
    const std::time_t used = processor_seconds_of(thread.process->id);
    first_used = first_used.value_or(used);
    if (used - *first_used >= spin_seconds_max) {
      fail(fmt::format("has computed for {} s without a system call, so no other thread can run and no time passes. If it waits "
                       "in a loop, add a sleep to the loop",
                       spin_seconds_max),
           Errc::timed_out);
      return std::nullopt;
    }
    if (const std::optional<long> call = call_in_kernel(id); call && ++blocked_seconds >= blocked_seconds_max) {
      fail(fmt::format("waits in the system call {}, and Faultline cannot simulate that wait", name_of_call(*call)));
      return std::nullopt;
    }
  }
}

void Supervisor::fail(std::string what, Errc code) {
  if (!end_) end_ = Error(code, "the program " + std::move(what));
}

}  // namespace faultline::sim::process
