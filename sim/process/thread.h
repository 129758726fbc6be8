// What the supervisor knows of a program's processes and threads, and what it can answer to a system call.
#pragma once

#include <poll.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <variant>
#include <vector>

#include "base/time.h"
#include "sim/process/descriptor.h"
#include "sim/process/tracee.h"

namespace faultline::sim::process {

struct Thread;

struct Process {
  pid_t id = 0;
  Descriptor handle;               // a pidfd
  Address vdso = 0;                // 0 until it has executed the command
  Thread* vfork_parent = nullptr;  // waits until this process executes a program or ends

  /// A descriptor of the supervisor for the same open file; none if the number is not open.
  Descriptor borrow(std::uint64_t number) const;
};

struct FileWait {
  Descriptor file;
  short events = 0;  // of poll()
};

/// The call cannot be answered yet. Any one of these reasons makes the supervisor consider it again.
struct Block {
  Time deadline = no_deadline;
  std::vector<FileWait> files{};
  Address futex = 0;
  std::uint32_t futex_bits = 0;
  bool until_an_end = false;                   // of any thread or process
  std::optional<std::uint64_t> signal_mask{};  // in force during the call, in place of the thread's own
  std::uint64_t awaited_signals = 0;
};

/// The kernel carries the call out. It will not block there.
struct Native {};
/// The handler has set the registers itself.
struct Handled {};
/// A `long` is the result of the call: -errno on failure.
using Answer = std::variant<long, Native, Handled, Block>;

struct Thread {
  enum class State : std::uint8_t { ready, blocked, in_vfork, ended };

  Thread(pid_t id, std::shared_ptr<Process> of_process) : tracee(id), process(std::move(of_process)) {}
  bool is_leader() const { return tracee.id() == process->id; }

  Tracee tracee;
  const std::shared_ptr<Process> process;
  State state = State::ready;
  Address cleared_at_exit = 0;  // set_tid_address(2)
  int signal = 0;               // to deliver when it runs next

  // About the call at which it has stopped.
  bool has_call = false;
  Time called_at{};
  Block block;                // if it is blocked
  bool was_woken = false;     // from its futex
  bool is_signalled = false;  // it will take a signal as soon as it runs
  /// Of a sync that is under way. A fiber shares it, and sets the result of the call.
  std::shared_ptr<std::optional<long>> sync_result;
  /// If its wait for a child has just found none: how many threads and processes had ended then.
  std::optional<std::uint64_t> ends_at_last_wait;
};

}  // namespace faultline::sim::process
