// The implementation of architecture.h for x86-64. The sources are syscall(2), ptrace(2) and
// vdso(7).
#ifdef __x86_64__
#include <elf.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/uio.h>

#include <tuple>

#include "sim/process/tracing/architecture.h"

// These are the functions of the vDSO. They find Vdso::Data 4096 bytes after their beginning.
asm(R"(
  .pushsection .rodata
  .globl faultline_vdso_clock_gettime, faultline_vdso_gettimeofday, faultline_vdso_time, faultline_vdso_end
  .globl faultline_vdso_random
  .set .Lmonotonic, .Lbegin + 4096
  .set .Lwall_offset, .Lmonotonic + 8
  .set .Lreads_left, .Lmonotonic + 16
.Lbegin:
faultline_vdso_clock_gettime:
  mov $228, %eax
  cmp $7, %edi
  ja .Lsystem_call
  mov $0xf3, %ecx                  # all clocks up to 7 but the two of processor time
  bt %edi, %ecx
  jnc .Lsystem_call
  decq .Lreads_left(%rip)
  js .Lsystem_call
  addq $1100, .Lmonotonic(%rip)
  mov .Lmonotonic(%rip), %rax
  mov $0x21, %ecx                  # CLOCK_REALTIME and CLOCK_REALTIME_COARSE
  bt %edi, %ecx
  jnc 1f
  add .Lwall_offset(%rip), %rax
1:call .Lsplit
  mov %rax, (%rsi)
  mov %rdx, 8(%rsi)
  xor %eax, %eax
  ret

faultline_vdso_gettimeofday:
  mov $96, %eax
  test %rdi, %rdi
  jz .Lsystem_call
  decq .Lreads_left(%rip)
  js .Lsystem_call
  call .Lread_wall
  mov %rax, (%rdi)
  mov %rdx, %rax
  xor %edx, %edx
  mov $1000, %ecx
  div %rcx
  mov %rax, 8(%rdi)
  xor %eax, %eax
  ret

faultline_vdso_time:
  mov $201, %eax
  decq .Lreads_left(%rip)
  js .Lsystem_call
  call .Lread_wall
  test %rdi, %rdi
  jz 1f
  mov %rax, (%rdi)
1:ret

faultline_vdso_random:
  push $0
  mov %rsp, %rdi
  mov $4, %esi
  xor %edx, %edx
  mov $318, %eax
  syscall
  pop %rax
  ret

.Lread_wall:
  addq $1100, .Lmonotonic(%rip)
  mov .Lmonotonic(%rip), %rax
  add .Lwall_offset(%rip), %rax
.Lsplit:                           # nanoseconds in rax become seconds in rax and nanoseconds in rdx
  xor %edx, %edx
  mov $1000000000, %ecx
  div %rcx
  ret

.Lsystem_call:
  syscall
  ret
faultline_vdso_end:
  .popsection
)");
extern "C" const char faultline_vdso_clock_gettime[], faultline_vdso_gettimeofday[],
    faultline_vdso_time[], faultline_vdso_random[], faultline_vdso_end[];

namespace faultline::sim::process {

const Instruction call_instruction{0x050f, 2};
const std::size_t child_id_argument = 3;
const bool result_replaces_argument = false;
const bool is_counter_trap_certain = true;

void Registers::load(pid_t thread) { ::ptrace(PTRACE_GETREGS, thread, nullptr, &values_); }
void Registers::store(pid_t thread) const { ::ptrace(PTRACE_SETREGS, thread, nullptr, &values_); }

Address Registers::instruction_pointer() const { return values_.rip; }
void Registers::set_instruction_pointer(Address address) { values_.rip = address; }
Address Registers::stack_pointer() const { return values_.rsp; }

long Registers::call_number() const { return static_cast<long>(values_.orig_rax); }
Arguments Registers::arguments() const {
  return {values_.rdi, values_.rsi, values_.rdx, values_.r10, values_.r8, values_.r9};
}
long Registers::result() const { return static_cast<long>(values_.rax); }
void Registers::set_result(long result) { values_.rax = static_cast<std::uint64_t>(result); }
void Registers::skip_call() { values_.orig_rax = ~std::uint64_t{0}; }

void Registers::set_call(long number, const Arguments& arguments) {
  values_.rax = values_.orig_rax = static_cast<std::uint64_t>(number);
  std::tie(values_.rdi, values_.rsi, values_.rdx, values_.r10, values_.r8, values_.r9) =
      std::tuple_cat(arguments);
}

bool Registers::emulate_counter_read(std::uint32_t code, std::uint64_t counter) {
  const bool is_rdtsc = (code & 0xffff) == 0x310f;
  const bool is_rdtscp = (code & 0xffffff) == 0xf9010f;
  if (!is_rdtsc && !is_rdtscp) return false;

  values_.rax = counter & 0xffffffff;
  values_.rdx = counter >> 32;
  if (is_rdtscp) values_.rcx = 0;
  values_.rip += is_rdtscp ? 3 : 2;
  return true;
}

bool trap_counter_reads() { return ::prctl(PR_SET_TSC, PR_TSC_SIGSEGV) == 0; }

std::string other_registers_of(pid_t thread) {
  std::string bytes(16384, '\0');
  iovec area{bytes.data(), bytes.size()};
  bytes.resize(::ptrace(PTRACE_GETREGSET, thread, NT_X86_XSTATE, &area) == 0 ? area.iov_len : 0);
  return bytes;
}

bool set_other_registers(pid_t thread, const std::string& registers) {
  iovec area{const_cast<char*>(registers.data()), registers.size()};
  return ::ptrace(PTRACE_SETREGSET, thread, NT_X86_XSTATE, &area) == 0;
}

std::size_t hash_of_registers(pid_t thread) {
  struct {
    user_regs_struct general;
    user_fpregs_struct floating;
  } all{};
  ::ptrace(PTRACE_GETREGS, thread, nullptr, &all.general);
  ::ptrace(PTRACE_GETFPREGS, thread, nullptr, &all.floating);
  return std::hash<std::string_view>()(
      {reinterpret_cast<const char*>(&all), sizeof all - sizeof all.floating.padding});
}

// The excluded instructions are syscall, pushf, popf and int3.
bool can_single_step(std::uint32_t code) {
  return (code & 0xffff) != 0x050f && (code & 0xfe) != 0x9c && (code & 0xff) != 0xcc;
}

VdsoCode vdso_code() {
  const auto offset_of = [](const char* code) {
    return reinterpret_cast<std::uintptr_t>(code) -
           reinterpret_cast<std::uintptr_t>(faultline_vdso_clock_gettime);
  };
  return {.machine = EM_X86_64,
          .version = "LINUX_2.6",
          .version_hash = 0x3ae75f6,
          .bytes = {faultline_vdso_clock_gettime, offset_of(faultline_vdso_end)},
          .functions = {{{"__vdso_clock_gettime", 0},
                         {"__vdso_gettimeofday", offset_of(faultline_vdso_gettimeofday)},
                         {"__vdso_time", offset_of(faultline_vdso_time)}}},
          .random_offset = offset_of(faultline_vdso_random)};
}

}  // namespace faultline::sim::process
#endif
