// The implementation of architecture.h for arm64. The sources are syscall(2), ptrace(2), vdso(7)
// and the encodings of Arm's A64 instruction set.
#ifdef __aarch64__
#include <elf.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/uio.h>

#include <algorithm>
#include <cerrno>

#include "sim/process/tracing/architecture.h"

// These are the three functions of the vDSO. They find Vdso::Data 4096 bytes after their beginning.
// A signal handler returns through the kernel's own vDSO, which stays mapped.
asm(R"(
  .pushsection .rodata
  .balign 4
  .globl faultline_vdso_clock_gettime, faultline_vdso_gettimeofday
  .globl faultline_vdso_clock_getres, faultline_vdso_end
.Lbegin:
faultline_vdso_clock_gettime:
  mov x8, #113
  cmp w0, #7
  b.hi .Lsystem_call
  mov w2, #0xf3                    // all clocks up to 7 but the two of processor time
  lsr w2, w2, w0
  tbz w2, #0, .Lsystem_call
  mov w2, #0x21                    // CLOCK_REALTIME and CLOCK_REALTIME_COARSE
  lsr w2, w2, w0
  mov x3, x1
  mov x4, #1
  b .Lread

faultline_vdso_gettimeofday:
  mov x8, #169
  cbz x0, .Lsystem_call
  mov w2, #1
  mov x3, x0
  mov x4, #1000

// Stores at x3 the seconds, and the rest in units of x4 ns. Bit 0 of w2 asks for the wall clock.
.Lread:
  adr x5, .Lbegin + 4096
  ldr x6, [x5, #16]                // reads_left
  subs x6, x6, #1
  str x6, [x5, #16]
  b.mi .Lsystem_call
  ldp x6, x7, [x5]                 // monotonic and wall_offset
  add x6, x6, #1100
  str x6, [x5]
  tbz w2, #0, 1f
  add x6, x6, x7
1:mov x5, #(1000000000 & 0xffff)
  movk x5, #(1000000000 >> 16), lsl #16
  udiv x7, x6, x5
  msub x6, x7, x5, x6
  udiv x6, x6, x4
  stp x7, x6, [x3]
  mov x0, #0
  ret

faultline_vdso_clock_getres:
  mov x8, #114
.Lsystem_call:
  svc #0
  ret
faultline_vdso_end:
  .popsection
)");
extern "C" const char faultline_vdso_clock_gettime[], faultline_vdso_gettimeofday[],
    faultline_vdso_clock_getres[], faultline_vdso_end[];

namespace faultline::sim::process {
namespace {

// A 32-bit thread fills only the beginning of the general registers, so its stack pointer is 0.
template <class Values>
Values load_register_set(pid_t thread, long set) {
  Values values{};
  iovec buffer{&values, sizeof values};
  ::ptrace(PTRACE_GETREGSET, thread, set, &buffer);
  return values;
}

template <class Values>
void store_register_set(pid_t thread, long set, Values values) {
  iovec buffer{&values, sizeof values};
  ::ptrace(PTRACE_SETREGSET, thread, set, &buffer);
}

}  // namespace

const Instruction call_instruction{0xd4000001, 4};
const std::size_t child_id_argument = 4;
const bool result_replaces_argument = true;
const bool is_counter_trap_certain = false;

void Registers::load(pid_t thread) {
  values_ = load_register_set<user_regs_struct>(thread, NT_PRSTATUS);
  call_number_ = load_register_set<int>(thread, NT_ARM_SYSTEM_CALL);
}

void Registers::store(pid_t thread) const {
  store_register_set(thread, NT_PRSTATUS, values_);
  store_register_set(thread, NT_ARM_SYSTEM_CALL, call_number_);
}

Address Registers::instruction_pointer() const { return values_.pc; }
void Registers::set_instruction_pointer(Address address) { values_.pc = address; }
Address Registers::stack_pointer() const { return values_.sp; }

long Registers::call_number() const { return call_number_; }
Arguments Registers::arguments() const {
  const auto& x = values_.regs;
  return {x[0], x[1], x[2], x[3], x[4], x[5]};
}
long Registers::result() const { return static_cast<long>(values_.regs[0]); }
void Registers::set_result(long result) { values_.regs[0] = static_cast<std::uint64_t>(result); }
void Registers::skip_call() { call_number_ = -1; }

void Registers::set_call(long number, const Arguments& arguments) {
  call_number_ = static_cast<int>(number);
  values_.regs[8] = static_cast<std::uint64_t>(number);
  std::ranges::copy(arguments, values_.regs);
}

// The kernel also traps a read of the counter's frequency. The counter counts nanoseconds.
bool Registers::emulate_counter_read(std::uint32_t code, std::uint64_t counter) {
  constexpr std::uint32_t mrs_cntfrq = 0xd53be000;
  constexpr std::uint32_t mrs_cntvct = 0xd53be040;
  constexpr std::uint32_t mrs_cntvctss = 0xd53be0c0;
  constexpr std::uint32_t zero_register = 31;
  const std::uint32_t target = code & 0x1f;
  const std::uint32_t operation = code - target;
  if (operation != mrs_cntfrq && operation != mrs_cntvct && operation != mrs_cntvctss) return false;

  if (target != zero_register)
    values_.regs[target] = operation == mrs_cntfrq ? 1'000'000'000 : counter;
  values_.pc += sizeof code;
  return true;
}

// Before 6.12, Linux answers EINVAL. Most programs never read the counter, so they still run there.
bool trap_counter_reads() { return ::prctl(PR_SET_TSC, PR_TSC_SIGSEGV) == 0 || errno == EINVAL; }

// Each exec draws new keys for pointer authentication, which the saved stacks would not match.
std::string other_registers_of(pid_t) { return {}; }
bool set_other_registers(pid_t, const std::string&) { return false; }

std::size_t hash_of_registers(pid_t thread) {
  const auto general = load_register_set<user_regs_struct>(thread, NT_PRSTATUS);
  const auto floating = load_register_set<user_fpsimd_struct>(thread, NT_PRFPREG);
  const auto hash = [](const auto& values) {
    return std::hash<std::string_view>()({reinterpret_cast<const char*>(&values), sizeof values});
  };
  return hash(general) ^ hash(floating.vregs);
}

// The excluded instructions are those that raise an exception, such as svc and brk, and exclusive
// stores. Such a store always fails after a step, so any atomic operation would look like a spin.
bool can_single_step(std::uint32_t code) {
  return (code & 0xff000000) != 0xd4000000 && (code & 0x3fc00000) != 0x08000000;
}

VdsoCode vdso_code() {
  const auto offset_of = [](const char* code) {
    return reinterpret_cast<std::uintptr_t>(code) -
           reinterpret_cast<std::uintptr_t>(faultline_vdso_clock_gettime);
  };
  return {.machine = EM_AARCH64,
          .version = "LINUX_2.6.39",
          .version_hash = 0x75fcb89,
          .bytes = {faultline_vdso_clock_gettime, offset_of(faultline_vdso_end)},
          .functions = {{{"__kernel_clock_gettime", 0},
                         {"__kernel_gettimeofday", offset_of(faultline_vdso_gettimeofday)},
                         {"__kernel_clock_getres", offset_of(faultline_vdso_clock_getres)}}}};
}

}  // namespace faultline::sim::process
#endif
