// The supervisor's part that follows threads and processes from their creation to their end, and their signals.
#include <elf.h>
#include <linux/futex.h>
#include <sched.h>
#include <sys/ptrace.h>
#include <sys/shm.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <climits>
#include <csignal>
#include <ranges>

#include "sim/process/command.h"
#include "sim/process/supervisor.h"

namespace faultline::sim::process {
namespace {

constexpr std::size_t threads_max = 2000;

void release_vfork_parent(Process& process) {
  if (Thread* parent = std::exchange(process.vfork_parent, nullptr)) parent->state = Thread::State::ready;
}

// Returns: the status with which it has ended. Requires: it is dying.
int reap(Thread& thread) {
  int status = thread.tracee.await();
  while (WIFSTOPPED(status)) status = thread.tracee.await();
  thread.state = Thread::State::ended;
  return status;
}

}  // namespace

Descriptor Process::borrow(std::uint64_t number) const {
  return Descriptor(static_cast<int>(::syscall(SYS_pidfd_getfd, handle.number(), static_cast<int>(number), 0)));
}

// `process`: nullptr if the thread is the first of a new one.
Thread& Supervisor::add_thread(pid_t id, std::shared_ptr<Process> process) {
  if (!process) process = std::make_shared<Process>(Process{id, Descriptor(static_cast<int>(::syscall(SYS_pidfd_open, id, 0)))});
  Thread& thread = threads_.emplace_back(id, std::move(process));
  thread.tracee.await();
  if (!thread.process->handle) fail("cannot be followed, because this machine refuses pidfd_open");
  if (threads_.size() > threads_max) fail("has more than " + std::to_string(threads_max) + " threads and processes");
  return thread;
}

void Supervisor::on_new_thread(Thread& parent, int event) {
  const Tracee::Arguments arguments = parent.tracee.arguments();
  const std::uint64_t flags = parent.tracee.call_number() == SYS_clone ? arguments[0] : 0;
  Thread& child = add_thread(parent.tracee.new_thread(), (flags & CLONE_THREAD) != 0 ? parent.process : nullptr);
  child.process->vdso = parent.process->vdso;
  if ((flags & CLONE_CHILD_CLEARTID) != 0) child.cleared_at_exit = arguments[3];
  if (event == PTRACE_EVENT_VFORK) {
    child.process->vfork_parent = &parent;
    parent.state = Thread::State::in_vfork;
  }
  step();
}

// The new program finds its vDSO and its first random bytes in the auxiliary vector, behind its arguments and its environment.
void Supervisor::on_exec(Thread& thread) {
  Tracee& tracee = thread.tracee;
  const long vdso = tracee.call_before_start(SYS_shmat, {static_cast<std::uint64_t>(vdso_.segment()), 0, SHM_EXEC});
  if (vdso < 0) return fail("cannot get its clock, because it is no program for x86-64 or this machine refuses shmat");
  thread.process->vdso = static_cast<Address>(vdso);
  thread.cleared_at_exit = 0;
  const auto word_at = [&](Address address) { return tracee.get<std::uint64_t>(address).value_or(0); };
  Address place = tracee.registers.rsp + 8 * (word_at(tracee.registers.rsp) + 2);
  while (word_at(place) != 0) place += 8;
  for (place += 8; word_at(place) != AT_NULL; place += 16) {
    if (word_at(place) == AT_SYSINFO_EHDR) tracee.put(place + 8, thread.process->vdso);
    if (word_at(place) == AT_RANDOM) put_random(thread, word_at(place + 8), 16);
  }
  release_vfork_parent(*thread.process);
  step();
}

void Supervisor::on_end(Thread& thread, int status) {
  thread.state = Thread::State::ended;
  ++ends_;
  Process& process = *thread.process;
  for (Thread& other : threads_) {
    if (other.state == Thread::State::blocked && other.block.until_an_end) other.state = Thread::State::ready;
  }
  if (!thread.is_leader() && !WIFSIGNALED(status) && thread.tracee.call_number() == SYS_exit) {
    wake_futex(&process, thread.cleared_at_exit, FUTEX_BITSET_MATCH_ANY, INT_MAX);
    return;
  }
  // The whole process ends. Its leader is its oldest thread, and has to be reaped last.
  for (Thread& other : threads_ | std::views::reverse) {
    if (other.process == thread.process && other.state != Thread::State::ended) status = reap(other);
  }
  for (Thread& other : threads_) {
    if (other.process->vfork_parent != nullptr && other.process->vfork_parent->process == thread.process)
      other.process->vfork_parent = nullptr;
  }
  release_vfork_parent(process);
  std::erase_if(timers_, [&](const auto& timer) { return timer.first.first == process.id; });
  may_have_signals_ = true;  // SIGCHLD
  if (process.id != first_process_ || end_) return;
  if (process.vdso == 0 && WIFEXITED(status)) {
    end_ = cannot_start(container_.options().command, WEXITSTATUS(status));
  } else {
    end_ = WIFEXITED(status) ? Exit{.status = WEXITSTATUS(status)} : Exit{.signal = WTERMSIG(status)};
  }
}

void Supervisor::reap_siblings(const Thread& thread) {
  for (Thread& other : threads_) {
    if (&other == &thread || other.process != thread.process || other.state == Thread::State::ended || other.is_leader())
      continue;
    if (::waitpid(other.tracee.id(), nullptr, __WALL | WNOHANG) > 0) other.state = Thread::State::ended;
  }
}

bool Supervisor::has_siblings(const Thread& thread) const {
  return std::ranges::any_of(threads_, [&](const Thread& other) {
    return &other != &thread && other.process == thread.process && other.state != Thread::State::ended;
  });
}

void Supervisor::kill_all() {
  threads_.remove_if([](const Thread& thread) { return thread.state == Thread::State::ended; });
  for (const Thread& thread : threads_) ::kill(thread.process->id, SIGKILL);
  for (Thread& thread : threads_ | std::views::reverse) reap(thread);
  threads_.clear();
}

// The kernel does not report the end of a leader while other threads live. So the leader only seems to end, and is the last to
// go.
Answer Supervisor::exit_thread(Thread& thread) {
  if (!thread.is_leader() || !has_siblings(thread)) return Native{};
  thread.tracee.put(thread.cleared_at_exit, std::int32_t{0});
  wake_futex(thread.process.get(), std::exchange(thread.cleared_at_exit, 0), FUTEX_BITSET_MATCH_ANY, INT_MAX);
  return Block{.until_an_end = true, .signal_mask = ~std::uint64_t{0}};
}

// Other signals stay pending until their thread runs. SIGKILL acts at once, so its victims are reaped before anything else
// happens.
Answer Supervisor::send_signal(Thread& thread) {
  const long number = thread.tracee.call_number();
  const Tracee::Arguments arguments = thread.tracee.arguments();
  const auto signal = static_cast<int>(arguments[number == SYS_tgkill || number == SYS_rt_tgsigqueueinfo ? 2 : 1]);
  yield_turn();
  may_have_signals_ = true;
  if (signal != SIGKILL) return thread.tracee.call(number, arguments);
  // A leader that kills its own process is not reported before its other threads are reaped. await_stop() sees to that.
  thread.tracee.resume_to_end_of_call();
  const std::optional<int> status = await_stop(thread);
  if (status && !WIFSTOPPED(*status)) on_end(thread, *status);
  for (Thread& other : threads_ | std::views::reverse) {
    if (other.state != Thread::State::ended && &other != &thread && !other.tracee.is_stopped()) on_end(other, reap(other));
  }
  return Handled{};
}

// The call is tried without blocking. If it finds no child, the thread makes it again, and is blocked at its beginning.
Answer Supervisor::wait_for_child(Thread& thread) {
  Tracee& tracee = thread.tracee;
  Tracee::Arguments arguments = tracee.arguments();
  const bool is_waitid = tracee.call_number() == SYS_waitid;
  std::uint64_t& options = arguments[is_waitid ? 3 : 2];
  const bool was_tried = std::exchange(thread.ends_at_last_wait, std::nullopt) == ends_;
  if ((options & WNOHANG) != 0) yield_turn();
  if ((options & WNOHANG) != 0 || thread.is_signalled) return Native{};
  if (was_tried) return Block{.until_an_end = true};
  options |= WNOHANG;
  const long result = tracee.call(tracee.call_number(), arguments);
  if (result != 0 || (is_waitid && tracee.get<siginfo_t>(arguments[2]).value_or(siginfo_t{}).si_pid != 0)) return result;
  thread.ends_at_last_wait = ends_;
  tracee.repeat();
  return Handled{};
}

// pause, rt_sigsuspend and rt_sigtimedwait.
Answer Supervisor::wait_for_signal(Thread& thread) {
  if (thread.is_signalled) return Native{};
  step();
  const Tracee& tracee = thread.tracee;
  const Tracee::Arguments arguments = tracee.arguments();
  if (tracee.call_number() == SYS_pause) return Block{};
  const std::optional<std::uint64_t> set = tracee.get<std::uint64_t>(arguments[0]);
  if (!set) return -EFAULT;
  may_have_signals_ = true;
  if (tracee.call_number() == SYS_rt_sigsuspend) return Block{.signal_mask = set};
  if ((tracee.signals().pending & *set) != 0) return Native{};
  const std::optional<timespec> timeout = tracee.get<timespec>(arguments[2]);
  const Time deadline = timeout ? end_of(thread, duration_of(*timeout)) : no_deadline;
  if (deadline <= now()) return -EAGAIN;
  return Block{.deadline = deadline, .awaited_signals = *set};
}

}  // namespace faultline::sim::process
