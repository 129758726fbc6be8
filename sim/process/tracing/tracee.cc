#include "sim/process/tracing/tracee.h"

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
#include <utility>

namespace faultline::sim::process {
namespace {

// This stop occurs at the entry and at the exit of a call.
constexpr int call_stop = SIGTRAP | 0x80;
constexpr int filter_stop = SIGTRAP | PTRACE_EVENT_SECCOMP << 8;

bool is_restart(long result) { return result <= restart_if_asked && result >= -516; }

iovec remote(Address address, std::size_t size) { return {reinterpret_cast<void*>(address), size}; }

// Finds a cycle in `states`, and returns the number of steps from the last state to the cycle's
// canonical start, where its lexicographically smallest rotation begins. Each attempt after the
// first ends at another point behind that start. Returns nothing unless the cycle repeats four
// times.
std::optional<std::size_t> steps_to_point_of_cycle(std::span<const std::size_t> states,
                                                   std::size_t attempt) {
  for (std::size_t period = 1; period <= states.size() / 4; ++period) {
    if (!std::ranges::equal(states.subspan(period), states.first(states.size() - period))) continue;

    std::size_t least = 0;
    for (std::size_t i = 1; i < period; ++i) {
      if (std::ranges::lexicographical_compare(states.subspan(i, period),
                                               states.subspan(least, period)))
        least = i;
    }
    constexpr std::size_t golden_percent = 62;  // Its multiples spread evenly over the cycle.
    return period - (states.size() - 1 - least) % period +
           attempt * golden_percent % 100 * period / 100;
  }
  return std::nullopt;
}

}  // namespace

bool is_interruption(long result) { return result == -EINTR || is_restart(result); }

std::size_t total_size(std::span<const Region> regions) {
  constexpr std::size_t size_max = 0x7ffff000;  // Linux transfers no more in one call (read(2)).
  std::size_t total = 0;
  for (const Region& region : regions)
    total = std::min(total + std::min(region.size, size_max), size_max);
  return total;
}

void Tracee::load() {
  is_past_call_ = false;
  registers_.load(id_);
}

void Tracee::resume(int signal) { ::ptrace(PTRACE_CONT, id_, nullptr, static_cast<long>(signal)); }

void Tracee::resume_to_end_of_call() { ::ptrace(PTRACE_SYSCALL, id_, nullptr, 0); }

void Tracee::interrupt() { ::ptrace(PTRACE_INTERRUPT, id_, nullptr, 0); }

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

std::optional<Address> Tracee::fault_address() const {
  siginfo_t signal{};
  // A signal that a process has sent has no positive code (sigaction(2)).
  if (::ptrace(PTRACE_GETSIGINFO, id_, nullptr, &signal) != 0 || signal.si_code <= 0)
    return std::nullopt;
  return reinterpret_cast<Address>(signal.si_addr);
}

bool Tracee::emulate_counter_read(std::uint64_t counter) {
  const std::uint32_t code = get<std::uint32_t>(registers_.instruction_pointer()).value_or(0);
  if (!registers_.emulate_counter_read(code, counter)) return false;
  registers_.store(id_);
  return true;
}

bool Tracee::single_step(int& status) {
  load();
  const std::optional<std::uint32_t> code = get<std::uint32_t>(registers_.instruction_pointer());
  if (call_number() >= 0 || !code || !can_single_step(*code)) return false;

  ::ptrace(PTRACE_SINGLESTEP, id_, nullptr, 0);
  const int next = await();
  if (next != W_STOPCODE(SIGTRAP)) status = next;
  return next == W_STOPCODE(SIGTRAP);
}

bool Tracee::find_spin_loop(int& status, std::size_t attempt) {
  constexpr std::size_t observed_steps = 4096;
  // A step raises SIGTRAP. The kernel would reset the action of that signal if it were ignored or
  // blocked.
  if (((ignored_signals() | pending_signals()) & signal_bit(SIGTRAP)) != 0) return false;
  const SignalSet blocked = blocked_signals();
  const SignalSet while_stepping = blocked & ~signal_bit(SIGTRAP);
  ::ptrace(PTRACE_SETSIGMASK, id_, sizeof while_stepping, &while_stepping);

  std::vector<std::size_t> states;
  while (states.size() < observed_steps && single_step(status))
    states.push_back(hash_of_registers(id_));
  std::optional<std::size_t> steps =
      states.size() == observed_steps ? steps_to_point_of_cycle(states, attempt) : std::nullopt;
  while (steps && *steps > 0 && single_step(status)) --*steps;

  ::ptrace(PTRACE_SETSIGMASK, id_, sizeof blocked, &blocked);
  return steps == 0u;
}

// Returns the last word of the line in /proc/ID/status that begins with `name`.
std::string Tracee::status_field(std::string_view name) const {
  std::ifstream status("/proc/" + std::to_string(id_) + "/status");
  for (std::string line; std::getline(status, line);) {
    if (line.starts_with(name)) return line.substr(line.rfind('\t') + 1);
  }
  return "0";
}

pid_t Tracee::id_in_container() const { return std::stoi(status_field("NSpid:")); }

SignalSet Tracee::pending_signals() const {
  SignalSet pending = 0;
  for (const unsigned queue : {0u, unsigned{PTRACE_PEEKSIGINFO_SHARED}}) {
    siginfo_t signals[8];
    __ptrace_peeksiginfo_args wanted{.off = 0, .flags = queue, .nr = std::size(signals)};
    for (long count = wanted.nr; count == wanted.nr; wanted.off += std::size(signals)) {
      count = ::ptrace(PTRACE_PEEKSIGINFO, id_, &wanted, signals);
      for (long i = 0; i < count; ++i) pending |= signal_bit(signals[i].si_signo);
    }
  }
  return pending;
}

SignalSet Tracee::blocked_signals() const {
  SignalSet blocked = 0;
  ::ptrace(PTRACE_GETSIGMASK, id_, sizeof blocked, &blocked);
  return blocked;
}

SignalSet Tracee::ignored_signals() const {
  constexpr SignalSet by_default =
      signal_bit(SIGCHLD) | signal_bit(SIGURG) | signal_bit(SIGWINCH) | signal_bit(SIGCONT);
  const SignalSet caught = std::stoull(status_field("SigCgt:"), nullptr, 16);
  return std::stoull(status_field("SigIgn:"), nullptr, 16) | (by_default & ~caught);
}

// Returns whether the thread is still alive. A thread that dies is not reaped here, so that the
// supervisor's next wait sees the exit.
bool Tracee::run_to_stop(int stop) {
  bool has_taken_stop = false;
  for (siginfo_t event{}; event.si_status != stop;) {
    if (::ptrace(stop == call_stop ? PTRACE_SYSCALL : PTRACE_CONT, id_, nullptr, 0) != 0)
      return false;
    TEMP_FAILURE_RETRY(
        ::waitid(P_PID, static_cast<id_t>(id_), &event, WSTOPPED | WEXITED | WNOWAIT | __WALL));
    if (event.si_code != CLD_TRAPPED) return false;
    if (event.si_status == SIGSTOP) has_taken_stop = true;
  }

  // SIGSTOP cannot be blocked, so it was consumed here and must be sent again.
  if (has_taken_stop) ::syscall(SYS_tkill, id_, SIGSTOP);
  return true;
}

// Leaves the thread stopped at the entry of the given system call.
void Tracee::enter_call(long number, const Arguments& arguments, int stop) {
  Registers changed = registers_;
  changed.set_call(number, arguments);
  if (is_past_call_)
    changed.set_instruction_pointer(changed.instruction_pointer() - call_instruction.bytes);
  changed.store(id_);
  if (!std::exchange(is_past_call_, false)) return;

  // The thread returns to its own code for one instruction. No handler of a signal may run there.
  const SignalSet blocked = blocked_signals();
  ::ptrace(PTRACE_SETSIGMASK, id_, sizeof all_signals, &all_signals);
  run_to_stop(stop);
  ::ptrace(PTRACE_SETSIGMASK, id_, sizeof blocked, &blocked);
}

long Tracee::inject(long number, const Arguments& arguments) {
  enter_call(number, arguments, call_stop);
  if (!run_to_stop(call_stop)) return -ESRCH;

  is_past_call_ = true;
  Registers after;
  after.load(id_);
  return after.result();
}

std::optional<long> Tracee::try_without_blocking() {
  rewind();
  interrupt();
  const long result = carry_out();
  return is_interruption(result) ? std::nullopt : std::optional(result);
}

void Tracee::rewind() {
  if (is_past_call_) enter_call(call_number(), arguments(), filter_stop);
}

void Tracee::finish(long result) {
  // The kernel restarts a call only at the end of a real call, while it checks for signals. So make
  // a dummy call if necessary, and force that check. It gets the thread's own arguments, because
  // arm64 restarts with the first argument of the latest call.
  if (is_restart(result)) {
    if (result_replaces_argument) rewind();
    if (!is_past_call_) inject(SYS_getpid, arguments());
    interrupt();
  } else {
    registers_.skip_call();
  }
  registers_.set_result(result);
  registers_.store(id_);
}

void Tracee::hold_start() {
  run_to_stop(call_stop);
  registers_.load(id_);
  is_past_call_ = true;

  const Address start = registers_.instruction_pointer();
  first_word_ = ::ptrace(PTRACE_PEEKTEXT, id_, start, nullptr);
  ::ptrace(PTRACE_POKETEXT, id_, start, call_instruction.code);
  registers_.set_instruction_pointer(start + call_instruction.bytes);
}

void Tracee::release_start() {
  const Address start = registers_.instruction_pointer() - call_instruction.bytes;
  ::ptrace(PTRACE_POKETEXT, id_, start, first_word_);
  registers_.set_instruction_pointer(start);
  finish(0);
}

void Tracee::make_calls_at(Address site) {
  write(site, &call_instruction.code, call_instruction.bytes);
  registers_.set_instruction_pointer(site + call_instruction.bytes);
  is_past_call_ = true;
}

std::optional<Tracee::State> Tracee::state() const {
  State state{registers_, other_registers_of(id_), blocked_signals()};
  return state.other_registers.empty() ? std::nullopt : std::optional(std::move(state));
}

bool Tracee::set_state(const State& state) {
  registers_ = state.registers;
  rewind();
  return ::ptrace(PTRACE_SETSIGMASK, id_, sizeof state.blocked, &state.blocked) == 0 &&
         set_other_registers(id_, state.other_registers);
}

bool Tracee::read(Address address, void* to, std::size_t size) const {
  const iovec here{to, size};
  const iovec there = remote(address, size);
  return size == 0 || ::process_vm_readv(id_, &here, 1, &there, 1, 0) == static_cast<ssize_t>(size);
}

bool Tracee::write(Address address, const void* from, std::size_t size) const {
  const iovec here{const_cast<void*>(from), size};
  const iovec there = remote(address, size);
  return size == 0 ||
         ::process_vm_writev(id_, &here, 1, &there, 1, 0) == static_cast<ssize_t>(size);
}

// Reads aligned blocks, because the text may end just before unmapped memory.
std::string Tracee::text_at(Address address, std::size_t size_max) const {
  constexpr std::size_t block_bytes = 1024;
  std::string text;
  while (text.size() < size_max) {
    const std::size_t begin = text.size();
    text.resize(begin + block_bytes - (address + begin) % block_bytes);
    if (!read(address + begin, text.data() + begin, text.size() - begin)) break;
    if (const std::size_t end = text.find('\0', begin); end != std::string::npos)
      return text.substr(0, end);
  }
  return {};
}

std::vector<Region> Tracee::regions_at(Address address, std::size_t count) const {
  static_assert(sizeof(Region) == sizeof(iovec));
  std::vector<Region> regions(count <= IOV_MAX ? count : 0);
  if (!read(address, regions.data(), regions.size() * sizeof(Region))) regions.clear();
  return regions;
}

std::optional<std::string> Tracee::gather(std::span<const Region> regions,
                                          std::size_t size_max) const {
  std::string bytes;
  for (const Region& region : regions) {
    const std::size_t begin = bytes.size();
    bytes.resize(begin + std::min(region.size, size_max - begin));
    if (!read(region.address, bytes.data() + begin, bytes.size() - begin)) return std::nullopt;
  }
  return bytes;
}

long Tracee::scatter(std::span<const Region> regions, std::string_view bytes) const {
  std::size_t done = 0;
  for (const Region& region : regions) {
    const std::string_view part = bytes.substr(done, region.size);
    if (!write(region.address, part.data(), part.size())) return -EFAULT;
    done += part.size();
  }
  return static_cast<long>(done);
}

}  // namespace faultline::sim::process
