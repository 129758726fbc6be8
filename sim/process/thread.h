// The supervisor's state for a program's processes and threads, and the outcomes that a system
// call's handler can return.
#pragma once

#include <poll.h>
#include <sys/syscall.h>

#include <cerrno>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/time.h"
#include "sim/process/descriptor.h"
#include "sim/process/tracing/tracee.h"
#include "sim/process/tracing/vdso.h"

namespace faultline::sim::process {

struct Thread;

struct Process {
  explicit Process(pid_t process)
      : id(process), handle(static_cast<int>(::syscall(SYS_pidfd_open, process, 0))) {}

  /// Duplicates the process's descriptor `number` into the supervisor. Returns an empty
  /// `Descriptor` if `number` is not open.
  Descriptor borrow(long number) const {
    return Descriptor(static_cast<int>(::syscall(SYS_pidfd_getfd, handle.number(), number, 0)));
  }
  Address scratch() const { return vdso + Vdso::scratch_offset; }

  const pid_t id;
  const Descriptor handle;  // The pidfd of the process.
  Address vdso = 0;         // The address is 0 until the process has executed the command.
  /// The parent thread that waits until this process executes a program or ends.
  Thread* vfork_parent = nullptr;
  SignalSet signalfd_signals = 0;  // The signals for which the process may have a signalfd.
  Duration processor_time{};       // The simulated processor time.
};

struct FileWait {
  Descriptor file;
  short events = 0;  // The event mask, as in poll().
};

struct FutexWait {
  Address address = 0;
  bool is_shared = false;  // Whether the futex is shared between processes.
  std::uint32_t bits = 0;
  std::uint32_t value = 0;  // The value of the futex word when the wait began.
};

/// A handler returns a `Wait` if its call cannot complete yet. This is the only way for a call to
/// block. Scheduler::begin_wait() handles the timeout, signals and partial progress. When any other
/// condition below is met, the same handler runs again.
struct Wait {
  enum class Until : std::uint8_t {
    nothing_else,
    child_changes,  // Any thread or process has ended, stopped or continued.
    // Another thread has run. This is for waits on objects that the supervisor cannot observe, such
    // as locks.
    others_ran,
  };

  Time deadline = no_deadline;
  /// The call's result after a timeout. If this is unset, the handler runs again.
  std::optional<long> on_timeout{};
  /// The call's result if a signal arrives. If this is unset, the kernel executes the call and
  /// interrupts it as usual.
  std::optional<long> on_signal{};
  std::vector<FileWait> files{};
  std::optional<FutexWait> futex{};
  Until until = Until::nothing_else;
  std::optional<SignalSet> signal_mask{};  // Replaces the thread's own mask during the call.
  SignalSet awaited_signals = 0;
  /// A fiber shares this pointer, and stores the call's result in it. No signal interrupts such a
  /// wait.
  std::shared_ptr<std::optional<long>> result{};
  bool follows_wall_clock = false;  // The program gave the deadline as a time of that clock.
};

/// The kernel executes the call, which will not block.
struct Native {};
/// The call has returned already, or the thread has ended.
struct Finished {};
/// A `long` is the result of the call: -errno on failure.
using Outcome = std::variant<long, Native, Finished, Wait>;

/// The state of one system call, which lasts across its waits.
struct Call {
  Time began{};
  bool has_waited = false;
  /// The call returns this count if a timeout, a signal or an error ends it.
  std::size_t progress = 0;
  std::optional<long> result{};  // If set, the handler does not run again.
  bool may_end_siblings = false;

  // These two fields are used while a named pipe is being opened.
  Descriptor pipe_end{};
  bool has_pipe_partner = false;
};

struct Thread {
  enum class State : std::uint8_t { ready, waiting, in_vfork, stopped, ended };

  Thread(pid_t id, std::shared_ptr<Process> of_process)
      : tracee(id), process(std::move(of_process)) {}
  bool is_leader() const { return tracee.id() == process->id; }

  Tracee tracee;
  const std::shared_ptr<Process> process;
  State state = State::ready;
  Address cleared_at_exit = 0;  // set_tid_address(2)
  int signal = 0;  // The signal that stopped the thread. It is delivered when the thread runs next.
  bool is_signalled = false;  // The thread will take a pending signal as soon as it runs.
  int spins = 0;  // The number of times that the thread was preempted since its last call.
  std::size_t spin_loops = 0;  // How often it was found to spin.
  std::uint64_t turns = 0;     // How often it has been run up to a stop.
  Time held_until{};           // See FileWatcher::before().
  Duration processor_time{};

  // These members serve late threads (lateness.h).
  std::uint64_t number = 0;                // It is 0 until the thread's first turn.
  std::optional<std::string> shared_name;  // It is set once the thread has a name of its own.
  std::string inherited_name;
  Time last_turn{};
  bool was_woken = false;  // No delay has been drawn for that yet.
  Time late_until{};
  std::string late_by;  // The id of the fault that has set `late_until`.

  std::optional<Call> call;          // The call at which the thread has stopped.
  Wait wait;                         // This is empty unless the thread is waiting.
  std::uint64_t resumes_before = 0;  // The resume count of all threads when the wait began.
};

}  // namespace faultline::sim::process
