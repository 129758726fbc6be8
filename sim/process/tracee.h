// Tracee: one stopped thread of another process, with its registers and its memory. x86-64 only; the source is ptrace(2).
#pragma once

#include <sys/types.h>
#include <sys/uio.h>
#include <sys/user.h>

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace faultline::sim::process {

/// An address in the tracee.
using Address = std::uint64_t;

/// The signals of a thread. Bit n - 1 stands for signal n.
struct SignalSets {
  std::uint64_t pending = 0;  // for the thread or its process
  std::uint64_t blocked = 0;
  std::uint64_t ignored = 0;  // by its own choice, or by default
};

class Tracee {
 public:
  using Arguments = std::array<std::uint64_t, 6>;

  explicit Tracee(pid_t id) : id_(id) {}
  pid_t id() const { return id_; }

  /// Reads the registers of a new stop. Returns: false if the thread has been killed.
  bool load();
  void store();
  /// Lets it run. `signal`: the one to deliver, if it has stopped for a signal.
  void resume(int signal = 0);
  /// The same, but it stops again at the end of its system call.
  void resume_to_end_of_call();
  /// False once it has been killed.
  bool is_stopped() const;
  /// Waits for a stop or an end that is certain to come. Returns: the status of waitpid().
  int await() const;
  /// The id of the thread that the event of this stop has made.
  pid_t new_thread() const;
  SignalSets signals() const;

  // --- at a system call ---

  long call_number() const { return static_cast<long>(registers.orig_rax); }
  Arguments arguments() const { return {registers.rdi, registers.rsi, registers.rdx, registers.r10, registers.r8, registers.r9}; }
  /// Makes the thread carry out a call that does not block, in place of its own or after an earlier one. `registers` stay as they
  /// are. Returns: the result, which is -errno on failure. Requires: finish() or repeat() follows.
  long call(long number, const Arguments& arguments);
  /// Its own call returns `result`, without being carried out.
  void finish(long result);
  /// It will make its own call once more. Requires: after call().
  void repeat();
  /// The same as call(), for a thread that has stopped for the event of an execve. The new program starts afterwards.
  long call_before_start(long number, const Arguments& arguments);

  // --- memory; each returns whether the whole range exists ---

  bool read(Address address, void* to, std::size_t size) const;
  bool write(Address address, const void* from, std::size_t size) const;
  /// The text that ends with a zero byte; empty if there is none within `size_max`.
  std::string text_at(Address address, std::size_t size_max) const;
  /// The buffers of its read or write, with or without a position, and of their forms with several buffers.
  std::vector<iovec> buffers() const;
  /// The first bytes in those buffers.
  std::optional<std::string> gather(std::size_t size_max) const;
  template <class T>
  std::optional<T> get(Address address) const {
    T value{};
    return read(address, &value, sizeof value) ? std::optional(value) : std::nullopt;
  }
  template <class T>
  bool put(Address address, const T& value) const {
    return write(address, &value, sizeof value);
  }

  user_regs_struct registers{};

 private:
  long run_to_end_of_call();

  const pid_t id_;
  bool is_past_call_ = false;  // it has stopped at the end of a call, not at its beginning
};

}  // namespace faultline::sim::process
