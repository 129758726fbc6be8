// Declares the processor-specific parts of the supervisor, which x86_64.cc and aarch64.cc define.
// The only other code that depends on the architecture is add_legacy_calls() in
// calls/call_table.cc.
#pragma once

#include <sys/types.h>
#include <sys/user.h>

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#if !defined(__x86_64__) && !defined(__aarch64__)
#error "The supervisor exists for x86-64 and arm64. Another processor needs a file like aarch64.cc."
#endif

namespace faultline::sim::process {

/// An address in the traced process.
using Address = std::uint64_t;
/// The arguments of a system call.
using Arguments = std::array<std::uint64_t, 6>;

struct Instruction {
  std::uint64_t code;
  std::uint64_t bytes;
};
/// The instruction that makes a system call.
extern const Instruction call_instruction;
/// The index of `child_tid` among the arguments of clone(2).
extern const std::size_t child_id_argument;
/// Whether a call's result is in the register of its first argument. For a restart, the kernel then
/// takes that argument from a copy which it made at the entry of the latest call.
extern const bool result_replaces_argument;
/// Whether trap_counter_reads() has an effect on every kernel, and one that outlasts execve(2).
extern const bool is_counter_trap_certain;

/// A copy of the registers of a stopped thread.
class Registers {
 public:
  void load(pid_t thread);
  void store(pid_t thread) const;

  Address instruction_pointer() const;
  void set_instruction_pointer(Address address);
  Address stack_pointer() const;

  long call_number() const;
  Arguments arguments() const;
  long result() const;
  void set_call(long number, const Arguments& arguments);
  void set_result(long result);
  /// The kernel will neither carry out nor restart the call.
  void skip_call();

  /// If `code` begins with an instruction that reads the cycle counter, emulates it with the value
  /// `counter`.
  /// Returns: whether there was such an instruction.
  bool emulate_counter_read(std::uint32_t code, std::uint64_t counter);

 private:
  user_regs_struct values_{};
  [[maybe_unused]] int call_number_ = -1;  // Only arm64 keeps it apart from the registers.
};

/// From now on a read of the cycle counter raises SIGSEGV in this process and its descendants.
/// Returns: false, with errno, on failure.
bool trap_counter_reads();

/// Returns the registers that Registers does not have, or an empty string if a thread of this
/// processor cannot be copied.
std::string other_registers_of(pid_t thread);
bool set_other_registers(pid_t thread, const std::string& registers);

/// Returns a hash of the general and floating-point registers of a stopped thread.
std::size_t hash_of_registers(pid_t thread);
/// Returns whether the instruction that begins with `code` can be single-stepped without the
/// program noticing.
bool can_single_step(std::uint32_t code);

/// The machine code of the vDSO, and the names by which C libraries look for it.
struct VdsoCode {
  struct Function {
    std::string_view name;
    std::size_t offset;  // The function's offset in `bytes`.
  };

  std::uint16_t machine;  // The machine field of the ELF header.
  std::string_view version;
  std::uint32_t version_hash;
  std::string_view bytes;
  std::array<Function, 3> functions;
  /// The offset of a function that returns four bytes from getrandom(2). It is 0 on a processor on
  /// which libstdc++ asks the kernel anyway.
  std::size_t random_offset = 0;
};
VdsoCode vdso_code();

}  // namespace faultline::sim::process
