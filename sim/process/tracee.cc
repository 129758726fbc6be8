#include "sim/process/tracee.h"

#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <csignal>
#include <fstream>
#include <tuple>

namespace faultline::sim::process {
namespace {

constexpr std::uint64_t syscall_instruction = 0x050f;
constexpr std::uint64_t syscall_bytes = 2;
constexpr int call_stop = SIGTRAP | 0x80;

constexpr std::uint64_t bit_of(int signal) { return std::uint64_t{1} << (signal - 1); }

}  // namespace

bool Tracee::load() {
  is_past_call_ = false;
  return ::ptrace(PTRACE_GETREGS, id_, nullptr, &registers) == 0;
}

void Tracee::store() { ::ptrace(PTRACE_SETREGS, id_, nullptr, &registers); }

void Tracee::resume(int signal) { ::ptrace(PTRACE_CONT, id_, nullptr, static_cast<long>(signal)); }

void Tracee::resume_to_end_of_call() { ::ptrace(PTRACE_SYSCALL, id_, nullptr, 0); }

bool Tracee::is_stopped() const {
  unsigned long message = 0;
  return ::ptrace(PTRACE_GETEVENTMSG, id_, nullptr, &message) == 0;
}

int Tracee::await() const {
  int status = W_EXITCODE(0, SIGKILL);
  TEMP_FAILURE_RETRY(::waitpid(id_, &status, __WALL));
  return status;
}

pid_t Tracee::new_thread() const {
  unsigned long id = 0;
  ::ptrace(PTRACE_GETEVENTMSG, id_, nullptr, &id);
  return static_cast<pid_t>(id);
}

SignalSets Tracee::signals() const {
  constexpr std::uint64_t ignored_by_default = bit_of(SIGCHLD) | bit_of(SIGURG) | bit_of(SIGWINCH) | bit_of(SIGCONT) |
                                               // Job control is not simulated.
                                               bit_of(SIGSTOP) | bit_of(SIGTSTP) | bit_of(SIGTTIN) | bit_of(SIGTTOU);
  SignalSets sets;
  std::ifstream status("/proc/" + std::to_string(id_) + "/status");
  for (std::string line; std::getline(status, line);) {
    const auto mask = [&] { return std::stoull(line.substr(8), nullptr, 16); };
    if (line.starts_with("SigPnd:") || line.starts_with("ShdPnd:")) sets.pending |= mask();
    if (line.starts_with("SigBlk:")) sets.blocked = mask();
    if (line.starts_with("SigIgn:")) sets.ignored |= mask();
    if (line.starts_with("SigCgt:")) sets.ignored |= ignored_by_default & ~mask();
  }
  return sets;
}

// A thread that dies meanwhile is not reaped here: the supervisor's next wait learns of it.
long Tracee::run_to_end_of_call() {
  for (int stops_left = is_past_call_ ? 2 : 1; stops_left > 0;) {
    siginfo_t stop{};
    if (::ptrace(PTRACE_SYSCALL, id_, nullptr, 0) != 0) return -ESRCH;
    TEMP_FAILURE_RETRY(::waitid(P_PID, static_cast<id_t>(id_), &stop, WSTOPPED | WEXITED | WNOWAIT | __WALL));
    if (stop.si_code != CLD_TRAPPED) return -ESRCH;
    if (WSTOPSIG(await()) == call_stop) --stops_left;
  }
  is_past_call_ = true;
  return ::ptrace(PTRACE_PEEKUSER, id_, offsetof(user_regs_struct, rax), nullptr);
}

long Tracee::call(long number, const Arguments& arguments) {
  user_regs_struct changed = registers;
  changed.rax = changed.orig_rax = static_cast<std::uint64_t>(number);
  std::tie(changed.rdi, changed.rsi, changed.rdx, changed.r10, changed.r8, changed.r9) = std::tuple_cat(arguments);
  if (is_past_call_) changed.rip -= syscall_bytes;
  ::ptrace(PTRACE_SETREGS, id_, nullptr, &changed);
  if (!is_past_call_) return run_to_end_of_call();
  // The thread returns to its own code for one instruction. No handler of a signal may run there.
  std::uint64_t blocked = 0;
  std::uint64_t all = ~std::uint64_t{0};
  ::ptrace(PTRACE_GETSIGMASK, id_, sizeof blocked, &blocked);
  ::ptrace(PTRACE_SETSIGMASK, id_, sizeof all, &all);
  const long result = run_to_end_of_call();
  ::ptrace(PTRACE_SETSIGMASK, id_, sizeof blocked, &blocked);
  return result;
}

void Tracee::finish(long result) {
  registers.orig_rax = ~std::uint64_t{0};
  registers.rax = static_cast<std::uint64_t>(result);
  store();
}

void Tracee::repeat() {
  registers.rip -= syscall_bytes;
  finish(call_number());
}

long Tracee::call_before_start(long number, const Arguments& arguments) {
  is_past_call_ = false;
  run_to_end_of_call();
  ::ptrace(PTRACE_GETREGS, id_, nullptr, &registers);
  const long first_word = ::ptrace(PTRACE_PEEKTEXT, id_, registers.rip, nullptr);
  ::ptrace(PTRACE_POKETEXT, id_, registers.rip, syscall_instruction);
  registers.rip += syscall_bytes;
  const long result = call(number, arguments);
  registers.rip -= syscall_bytes;
  ::ptrace(PTRACE_POKETEXT, id_, registers.rip, first_word);
  finish(0);
  return result;
}

bool Tracee::read(Address address, void* to, std::size_t size) const {
  const iovec here{to, size};
  const iovec there{reinterpret_cast<void*>(address), size};  // NOLINT(performance-no-int-to-ptr): of the other process
  return ::process_vm_readv(id_, &here, 1, &there, 1, 0) == static_cast<ssize_t>(size);
}

bool Tracee::write(Address address, const void* from, std::size_t size) const {
  const iovec here{const_cast<void*>(from), size};
  const iovec there{reinterpret_cast<void*>(address), size};  // NOLINT(performance-no-int-to-ptr): of the other process
  return ::process_vm_writev(id_, &here, 1, &there, 1, 0) == static_cast<ssize_t>(size);
}

// Page by page, because the text may end just before memory that does not exist.
std::string Tracee::text_at(Address address, std::size_t size_max) const {
  constexpr std::size_t page_bytes = 4096;
  std::string text;
  while (text.size() < size_max) {
    const std::size_t begin = text.size();
    text.resize(begin + page_bytes - (address + begin) % page_bytes);
    if (!read(address + begin, text.data() + begin, text.size() - begin)) break;
    if (const std::size_t end = text.find('\0', begin); end != std::string::npos) return text.substr(0, end);
  }
  return {};
}

std::vector<iovec> Tracee::buffers() const {
  const long number = call_number();
  if (number == SYS_read || number == SYS_write || number == SYS_pread64 || number == SYS_pwrite64)
    return {{reinterpret_cast<void*>(registers.rsi), registers.rdx}};  // NOLINT(performance-no-int-to-ptr): of the other process
  if (number != SYS_readv && number != SYS_writev && number != SYS_preadv && number != SYS_pwritev) return {};
  std::vector<iovec> all(std::min<std::size_t>(registers.rdx, IOV_MAX));
  if (!read(registers.rsi, all.data(), all.size() * sizeof(iovec))) all.clear();
  return all;
}

std::optional<std::string> Tracee::gather(std::size_t size_max) const {
  std::string bytes;
  for (const iovec& buffer : buffers()) {
    const std::size_t begin = bytes.size();
    bytes.resize(begin + std::min(buffer.iov_len, size_max - begin));
    if (!read(reinterpret_cast<Address>(buffer.iov_base), bytes.data() + begin, bytes.size() - begin)) return std::nullopt;
  }
  return bytes;
}

}  // namespace faultline::sim::process
