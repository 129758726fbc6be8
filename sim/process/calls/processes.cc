#include "sim/process/calls/processes.h"

#include <elf.h>
#include <fcntl.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/wait.h>

#include <cstring>
#include <filesystem>
#include <fstream>
#include <ranges>

#include "sim/process/command.h"
#include "sim/process/tracing/watchdog.h"

namespace faultline::sim::process {
namespace {

constexpr std::size_t threads_max = 2000;
// A spinning thread is put to sleep for one time slice. If it still spins after a few slices, the
// watchdog ends the run.
constexpr Duration time_slice = 4ms;
constexpr int spins_max = 3;
// A new thread of Erlang spins for the others at nearly each start, so a server's thread is
// examined this early if it is new, or has spun before.
constexpr Duration early_spin_time = 30ms;
constexpr Duration server_spin_time = 300ms;  // MongoDB spins at each shutdown.
constexpr std::uint64_t turns_of_new_thread = 64;
// Once a run cannot repeat any more, a thread is preempted after this much real time. The world
// gets more time at each further slice without a call, so that a run with an endless loop ends too.
constexpr Duration real_time_slice = 10ms;
constexpr int slices_per_growth = 25;
constexpr int slices_max = 6000;
constexpr int interrupted = W_STOPCODE(SIGTRAP) | PTRACE_EVENT_STOP << 16;

void release_vfork_parent(Process& process) {
  if (Thread* parent = std::exchange(process.vfork_parent, nullptr))
    parent->state = Thread::State::ready;
}

void mark_ended(Thread& thread) {
  thread.state = Thread::State::ended;
  thread.wait = {};
}

// Returns the thread's exit status. Requires: the thread is dying.
int reap(Thread& thread) {
  int status = thread.tracee.await();
  while (WIFSTOPPED(status)) status = thread.tracee.await();
  mark_ended(thread);
  return status;
}

// Maps Faultline's vDSO into the process. Returns its address, or -errno. Requires: the thread's
// start is held.
long map_vdso(Tracee& tracee) {
  const Address path = tracee.stack_pointer() - 256;
  tracee.write(path, Vdso::path, std::strlen(Vdso::path) + 1);
  const long file = tracee.call(SYS_openat, AT_FDCWD, path, O_RDWR);
  const long address = tracee.call(SYS_mmap, 0, Vdso::bytes, PROT_READ | PROT_WRITE | PROT_EXEC,
                                   MAP_SHARED, file, 0);
  tracee.call(SYS_close, file);
  return address;
}

// Interrupts the thread, and suspends it for a time slice if it is spinning. Erlang, for example,
// sometimes waits for another thread in a loop without system calls. Returns the stop status, or
// nullopt if the thread keeps running.
std::optional<int> preempt_if_spinning(Thread& thread, const Watchdog& watchdog,
                                       const Scheduler& scheduler) {
  thread.tracee.interrupt();
  std::optional<int> status = watchdog.await_thread();
  if (!status || *status != interrupted) return status;

  if (thread.tracee.find_spin_loop(*status, thread.spin_loops)) {
    ++thread.spins;
    ++thread.spin_loops;
    thread.state = Thread::State::waiting;
    thread.wait.deadline = scheduler.now() + time_slice;
    return status;
  }
  if (*status != interrupted) return status;

  thread.tracee.resume();
  return std::nullopt;
}

}  // namespace

Result<> Processes::start(const Command* other) {
  first_process_ = TRY(container_.spawn(other));
  created_count_ = 0;
  add_thread(first_process_, nullptr);
  return {};
}

void Processes::terminate() {
  // There is no process to signal while the program's files are still being restored.
  if (!scheduler_.end && first_process_ == 0) scheduler_.end = Exit{.signal = SIGTERM};
  if (scheduler_.end) return;
  ::kill(first_process_, SIGTERM);
  scheduler_.expect_signals();
}

bool Processes::signal_handlers(int signal) {
  const auto earlier = std::ssize(queued_signals_);
  for (const Thread& thread : scheduler_.threads) {
    if (!thread.is_leader() || thread.state == Thread::State::ended) continue;

    // The line "SigCgt:" has the mask of the signals that are caught (proc_pid_status(5)).
    std::ifstream status("/proc/" + std::to_string(thread.process->id) + "/status");
    std::string word;
    while (status >> word && word != "SigCgt:") continue;
    std::uint64_t caught = 0;
    status >> std::hex >> caught;
    if ((caught >> (signal - 1) & 1) == 0) continue;

    queued_signals_.emplace(queued_signals_.begin() + earlier, thread.process->id, signal);
  }
  return std::ssize(queued_signals_) > earlier;
}

bool Processes::signal_next_handler(bool do_all_wait) {
  constexpr Duration handler_time = 50ms;
  if (queued_signals_.empty()) return false;
  if (!do_all_wait && scheduler_.now() < last_signal_sent_ + handler_time) return false;

  const std::pair<pid_t, int> next = queued_signals_.front();
  queued_signals_.pop_front();
  const bool is_alive = std::ranges::any_of(scheduler_.threads, [&](const Thread& thread) {
    return thread.state != Thread::State::ended && thread.process->id == next.first;
  });
  if (is_alive) ::kill(next.first, next.second);
  scheduler_.expect_signals();
  last_signal_sent_ = scheduler_.now();
  return true;
}

void Processes::kill_all() {
  std::list<Thread>& threads = scheduler_.threads;
  threads.remove_if([](const Thread& thread) { return thread.state == Thread::State::ended; });
  for (const Thread& thread : threads) ::kill(thread.process->id, SIGKILL);
  for (Thread& thread : threads | std::views::reverse) reap(thread);
  threads.clear();
}

Thread& Processes::add_thread(pid_t id, std::shared_ptr<Process> process) {
  Thread& thread = scheduler_.threads.emplace_back(
      id, process ? std::move(process) : std::make_shared<Process>(id));
  thread.tracee.await();
  ++created_count_;
  if (!thread.process->handle)
    scheduler_.fail("cannot be followed, because Faultline has too many open files");
  if (scheduler_.threads.size() > threads_max)
    scheduler_.fail("has more than " + std::to_string(threads_max) + " threads and processes");
  return thread;
}

// Returns the newest thread first, so the thread group leader comes last.
std::vector<Thread*> Processes::siblings_of(const Thread& thread) const {
  std::vector<Thread*> siblings;
  for (Thread& other : scheduler_.threads | std::views::reverse) {
    if (&other != &thread && other.process == thread.process && other.state != Thread::State::ended)
      siblings.push_back(&other);
  }
  return siblings;
}

std::optional<int> Processes::await_stop(Thread& thread, bool may_end_siblings) {
  Watchdog watchdog(thread.process->id, thread.tracee.id(), container_.options().watchdog_timeout);
  const bool may_preempt =
      !may_end_siblings && container_.options().may_be_preempted && thread.spins < slices_max;
  const bool is_new = thread.turns++ < turns_of_new_thread && !thread.is_leader();
  if (!may_end_siblings && container_.options().has_disk && thread.spins < spins_max) {
    const bool is_suspect = is_new || thread.spin_loops > 0;
    std::optional<int> status =
        watchdog.await_thread(is_suspect ? early_spin_time : server_spin_time);
    if (!status && thread.tracee.is_running())
      status = preempt_if_spinning(thread, watchdog, scheduler_);
    if (status) return status;
  }
  if (!may_end_siblings) {
    const bool has_slice = may_preempt && container_.notes.was_preempted;
    if (const std::optional<int> status =
            watchdog.await_thread(has_slice ? real_time_slice : watchdog.interval()))
      return status;
    if (has_slice && thread.tracee.is_running()) return preempt(thread);
  }

  for (;;) {
    if (const std::optional<int> status = reap_siblings_first(thread)) return status;
    if (const Result<> awaited = watchdog.await_any_child(); !awaited) {
      if (may_preempt && awaited.error() == Errc::timed_out) return preempt(thread);
      scheduler_.fail(awaited.error().detail, awaited.error().code);
      return std::nullopt;
    }

    if (may_end_siblings || thread.spins >= spins_max || !watchdog.is_computing() ||
        thread.tracee.is_stopped())
      continue;
    if (const std::optional<int> status = preempt_if_spinning(thread, watchdog, scheduler_))
      return status;
  }
}

// Where the thread stops depends on the real machine, so this is the last resort.
int Processes::preempt(Thread& thread) {
  thread.tracee.interrupt();
  const int status = thread.tracee.await();
  if (status == interrupted) end_slice(thread);
  return status;
}

void Processes::end_slice(Thread& thread) {
  container_.notes.was_preempted = true;
  thread.state = Thread::State::waiting;
  thread.wait.deadline = scheduler_.now() + time_slice * (1 + thread.spins++ / slices_per_growth);
}

// The kernel reports an execve or a leader's exit only after the other threads have been reaped.
// This function does not wait.
std::optional<int> Processes::reap_siblings_first(Thread& thread) {
  int status = 0;
  for (Thread* sibling : siblings_of(thread)) {
    const bool is_dying = !sibling->is_leader() && !sibling->tracee.is_stopped();
    if (is_dying) reap(*sibling);
  }

  const pid_t reported = ::waitpid(thread.tracee.id(), &status, __WALL | WNOHANG);
  if (reported >= 0 || thread.is_leader())
    return reported > 0 ? std::optional(status) : std::nullopt;

  // In execve a thread takes over the id of its leader, which disappears without a report.
  for (Thread* leader : siblings_of(thread)) mark_ended(*leader);
  thread.tracee = Tracee(thread.process->id);
  return thread.tracee.await();
}

void Processes::on_new_thread(Thread& parent, bool is_vfork) {
  const Arguments arguments = parent.tracee.arguments();
  const std::uint64_t flags = parent.tracee.call_number() == SYS_clone ? arguments[0] : 0;
  Thread& child = add_thread(parent.tracee.new_thread(),
                             (flags & CLONE_THREAD) != 0 ? parent.process : nullptr);
  child.process->vdso = parent.process->vdso;
  child.process->signalfd_signals = parent.process->signalfd_signals;
  if ((flags & CLONE_CHILD_CLEARTID) != 0) child.cleared_at_exit = arguments[child_id_argument];

  if (is_vfork) {
    child.process->vfork_parent = &parent;
    parent.state = Thread::State::in_vfork;
  }
  scheduler_.cost().on_work();
  scheduler_.step();
}

// Gives the new program Faultline's vDSO and seeded random bytes by patching its auxiliary vector.
// That vector follows the arguments and the environment on the stack.
void Processes::on_exec(Thread& thread) {
  Tracee& tracee = thread.tracee;
  // The seccomp filter kills a 32-bit program at its first system call. ldd tries a 32-bit loader,
  // and then continues with the correct loader.
  if (tracee.stack_pointer() <= UINT32_MAX) {
    if (thread.process->id == first_process_)
      scheduler_.fail("is built for 32 bits, and Faultline runs only 64-bit programs");
    return;
  }

  tracee.hold_start();
  if (!is_counter_trap_certain) tracee.call(SYS_prctl, PR_SET_TSC, PR_TSC_SIGSEGV);
  const long vdso = map_vdso(tracee);
  tracee.release_start();
  if (vdso < 0)
    return scheduler_.fail(
        "cannot get its clock: it is built for another processor, or has no descriptor left");
  thread.process->vdso = static_cast<Address>(vdso);
  thread.cleared_at_exit = 0;

  const auto word_at = [&](Address address) {
    return tracee.get<std::uint64_t>(address).value_or(0);
  };
  Address entry = tracee.stack_pointer() + 8 * (word_at(tracee.stack_pointer()) + 2);
  while (word_at(entry) != 0) entry += 8;
  for (entry += 8; word_at(entry) != AT_NULL; entry += 16) {
    if (word_at(entry) == AT_SYSINFO_EHDR) tracee.put(entry + 8, thread.process->vdso);
    if (word_at(entry) == AT_RANDOM) hardware_.getrandom(thread, word_at(entry + 8), 16);
  }

  std::error_code ignored;
  container_.note_read(
      std::filesystem::read_symlink("/proc/" + std::to_string(tracee.id()) + "/exe", ignored));

  timers_.on_exec(*thread.process);
  futexes_.wake_changed();
  release_vfork_parent(*thread.process);
  scheduler_.cost().on_load();
  scheduler_.step();
}

// The kernel reports a group stop to the parent only after every thread has stopped, so the other
// threads must get to run.
void Processes::on_group_stop(Thread& thread) {
  thread.state = Thread::State::stopped;
  for (Thread* sibling : siblings_of(thread)) {
    if (sibling->state == Thread::State::waiting && !sibling->wait.result)
      Scheduler::wake(*sibling);
    if (sibling->state == Thread::State::ready) sibling->is_signalled = true;
  }
  scheduler_.wake_parents();
  scheduler_.expect_signals();
}

void Processes::on_end(Thread& thread, int status) {
  mark_ended(thread);
  const bool ends_alone =
      !thread.is_leader() && !WIFSIGNALED(status) && thread.tracee.call_number() == SYS_exit;
  if (!ends_alone) end_process(thread, status);

  // A child may have asked for a signal at the death of its parent.
  reap_killed();
  scheduler_.expect_signals();
  scheduler_.wake_parents();
  futexes_.wake_changed();
}

void Processes::end_process(Thread& thread, int status) {
  Process& process = *thread.process;
  for (Thread* sibling : siblings_of(thread)) status = reap(*sibling);
  for (Thread& other : scheduler_.threads) {
    Thread*& parent = other.process->vfork_parent;
    if (parent != nullptr && parent->process == thread.process) parent = nullptr;
  }
  release_vfork_parent(process);
  timers_.on_end(process);
  if (process.id != first_process_ || scheduler_.end) return;

  if (process.vdso == 0 && WIFEXITED(status)) {
    scheduler_.end = cannot_start(container_.options().command, WEXITSTATUS(status));
  } else {
    scheduler_.end =
        WIFEXITED(status) ? Exit{.status = WEXITSTATUS(status)} : Exit{.signal = WTERMSIG(status)};
  }
}

void Processes::reap_killed() {
  for (Thread& thread : scheduler_.threads | std::views::reverse) {
    if (!scheduler_.end && thread.state != Thread::State::ended && !thread.tracee.is_stopped())
      on_end(thread, reap(thread));
  }
}

Outcome Processes::end_siblings(Thread& thread) {
  thread.call->may_end_siblings = true;
  return Native{};
}

// The kernel does not report a leader's exit while other threads are alive. So the leader only
// appears to exit here, and really exits last.
Outcome Processes::exit(Thread& thread) {
  if (!thread.is_leader() || siblings_of(thread).empty()) return Native{};
  thread.tracee.put(std::exchange(thread.cleared_at_exit, 0), std::int32_t{0});
  futexes_.wake_changed();
  return Wait{.until = Wait::Until::child_changes, .signal_mask = all_signals};
}

Outcome Processes::set_tid_address(Thread& thread, Address address) {
  thread.cleared_at_exit = address;
  return Native{};
}

Outcome Processes::wait4(Thread& thread, pid_t, Address, int, Address usage) {
  scheduler_.yield_turn();
  const std::optional<long> result = thread.tracee.try_without_blocking();
  if (!result) return Wait{.until = Wait::Until::child_changes};

  // Clear the resource usage, because the kernel has measured it on the real machine.
  if (*result >= 0) thread.tracee.put(usage, rusage{});
  return *result;
}

Outcome Processes::waitid(Thread& thread, int, id_t, Address, int options, Address usage) {
  return wait4(thread, 0, 0, options, usage);
}

}  // namespace faultline::sim::process
