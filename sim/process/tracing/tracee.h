// Tracee: one stopped thread of another process, with its registers, its signals and its memory.
// See ptrace(2).
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/process/tracing/architecture.h"

namespace faultline::sim::process {

/// Bit n - 1 stands for signal n.
using SignalSet = std::uint64_t;
inline constexpr SignalSet all_signals = ~SignalSet{0};
constexpr SignalSet signal_bit(int signal) { return SignalSet{1} << (signal - 1); }

/// These Linux-internal results (include/linux/errno.h) make the kernel restart a call or fail it
/// with EINTR (signal(7)).
/// ERESTARTSYS restarts the call after a handler only if the handler has SA_RESTART.
inline constexpr long restart_if_asked = -512;
inline constexpr long restart_always = -513;         // ERESTARTNOINTR
inline constexpr long restart_unless_caught = -514;  // ERESTARTNOHAND
/// Whether the result says that a signal has ended the call's wait.
bool is_interruption(long result);

/// Memory of the tracee, with the layout of struct iovec.
struct Region {
  Address address = 0;
  std::size_t size = 0;
};
std::size_t total_size(std::span<const Region> regions);

/// Converts numbers of any type to the arguments of a call.
template <class... Values>
Arguments arguments_of(Values... values) {
  return {static_cast<std::uint64_t>(values)...};
}

class Tracee {
 public:
  explicit Tracee(pid_t id) : id_(id) {}
  /// Returns the thread id in the supervisor's namespace.
  pid_t id() const { return id_; }
  /// Returns the thread id that the program sees.
  pid_t id_in_container() const;

  /// Reads the thread's registers. Call this after each stop.
  void load();
  /// Resumes the thread. If it has stopped for a signal, `signal` is the signal to deliver.
  void resume(int signal = 0);
  /// Like resume(), but the thread stops again at the end of its system call.
  void resume_to_end_of_call();
  /// Until the thread's next stop, the kernel acts as if a signal were pending, so the thread
  /// cannot block.
  void interrupt();
  /// Returns false once the thread has been killed.
  bool is_stopped() const;
  /// Returns whether the thread computes, and neither sleeps, has stopped nor has ended.
  bool is_running() const { return status_field("State:").starts_with('R'); }
  std::string name() const { return status_field("Name:"); }
  /// Waits for a stop or an end that is certain to come. Returns: the status of waitpid().
  int await() const;
  /// Returns the id of the thread whose creation caused this stop.
  pid_t new_thread() const;
  /// Returns the address whose access has raised the signal for which the thread has stopped.
  std::optional<Address> fault_address() const;
  Address stack_pointer() const { return registers_.stack_pointer(); }
  /// As Registers::emulate_counter_read(), for the instruction at which the thread has stopped.
  bool emulate_counter_read(std::uint64_t counter);

  /// Single-steps the thread to see whether its registers repeat. If so, the thread is left at a
  /// point of the loop that does not depend on where it was interrupted. `status` changes if the
  /// thread stops for another reason. The point varies with `attempt`, because at some of them the
  /// thread may hold a lock that the others need.
  /// Requires: interrupt() has stopped the thread.
  bool find_spin_loop(int& status, std::size_t attempt);

  SignalSet pending_signals() const;  // Returns the signals pending for the thread or its process.
  SignalSet blocked_signals() const;
  /// Returns the signals that are ignored explicitly or by default.
  SignalSet ignored_signals() const;

  // --- At a system call. A result is -errno on failure. ---

  long call_number() const { return registers_.call_number(); }
  Arguments arguments() const { return registers_.arguments(); }
  /// Makes the thread execute another system call, which must not block.
  /// Requires: finish() or rewind() follows the last such call.
  template <class... Values>
  long call(long number, Values... values) {
    return inject(number, arguments_of(values...));
  }
  /// Like call(), but executes the thread's own call.
  long carry_out() { return inject(call_number(), arguments()); }
  /// Like carry_out(), for a call that may block. Returns: nothing if the call would have blocked.
  std::optional<long> try_without_blocking();
  /// Moves the thread back to the entry of its own system call, if it has passed that point.
  void rewind();
  /// Makes the thread's own call return `result`.
  void finish(long result);

  /// Between these two calls, system calls can be injected before the new program's first
  /// instruction. Requires: the thread has stopped at an execve event.
  void hold_start();
  void release_start();

  /// Makes all later calls from `site`, which is executable memory.
  /// Requires: the thread has stopped at the end of a call.
  void make_calls_at(Address site);

  /// What a thread has of its own at the entry of a system call.
  struct State {
    Registers registers;
    std::string other_registers;
    SignalSet blocked = 0;
  };
  /// Returns nothing on a processor where a thread cannot be copied.
  std::optional<State> state() const;
  /// Moves the thread to the entry of that call. Requires: it has stopped at the end of a call.
  bool set_state(const State& state);

  // --- Memory. A function fails unless the whole range exists. ---

  bool read(Address address, void* to, std::size_t size) const;
  bool write(Address address, const void* from, std::size_t size) const;
  /// Reads a null-terminated string. Returns an empty string if there is no terminator within
  /// `size_max` bytes.
  std::string text_at(Address address, std::size_t size_max) const;
  /// Reads an array of struct iovec. Returns an empty list if the kernel would refuse the array.
  std::vector<Region> regions_at(Address address, std::size_t count) const;
  /// Returns the content of the regions, up to `size_max` bytes.
  std::optional<std::string> gather(std::span<const Region> regions, std::size_t size_max) const;
  /// Fills the regions with as much of `bytes` as fits. Returns: the count, or -EFAULT.
  long scatter(std::span<const Region> regions, std::string_view bytes) const;

  template <class T>
  std::optional<T> get(Address address) const {
    T value{};
    return address != 0 && read(address, &value, sizeof value) ? std::optional(value)
                                                               : std::nullopt;
  }
  template <class T>
  bool put(Address address, const T& value) const {
    return address != 0 && write(address, &value, sizeof value);
  }
  /// Stores an optional output of a call. Returns: 0, also for a null pointer, or -EFAULT.
  template <class T>
  long put_output(Address address, const T& value) const {
    return address == 0 || put(address, value) ? 0 : -EFAULT;
  }

 private:
  long inject(long number, const Arguments& arguments);
  void enter_call(long number, const Arguments& arguments, int stop);
  bool single_step(int& status);
  bool run_to_stop(int stop);
  std::string status_field(std::string_view name) const;

  pid_t id_;
  /// The registers of the thread's own call. Injected calls do not change this copy.
  Registers registers_;
  bool is_past_call_ = false;  // The thread has stopped at the end of a call, not at its beginning.
  long first_word_ = 0;        // The new program's first word, which hold_start() saves.
};

}  // namespace faultline::sim::process
