#include "sim/process/calls/futexes.h"

#include <linux/futex.h>

#include <algorithm>

#include "base/sort.h"

namespace faultline::sim::process {
namespace {

// Returns whether a write to the first word is visible in the second word. All threads are stopped,
// so no thread sees the test write.
bool write_is_visible(const Tracee& first, Address first_word, const Tracee& second,
                      Address second_word) {
  const std::optional<std::uint32_t> value = first.get<std::uint32_t>(first_word);
  if (!value || second.get<std::uint32_t>(second_word) != value || !first.put(first_word, ~*value))
    return false;

  const bool has_changed = second.get<std::uint32_t>(second_word) != value;
  first.put(first_word, *value);
  return has_changed;
}

// Returns whether `waiter` is waiting on the caller's futex. Comparing addresses is not enough: two
// processes may map the same futex at different addresses, or different futexes at the same
// address.
bool waits_on(const Thread& waiter, const Thread& caller, const FutexWait& futex) {
  constexpr Address page_bytes_min = 4096;
  const std::optional<FutexWait>& own = waiter.wait.futex;
  if (!own || (own->bits & futex.bits) == 0) return false;
  if (waiter.process == caller.process && own->address == futex.address) return true;
  if (!own->is_shared || !futex.is_shared || (own->address - futex.address) % page_bytes_min != 0)
    return false;

  // One of the two mappings may be read-only.
  return write_is_visible(caller.tracee, futex.address, waiter.tracee, own->address) ||
         write_is_visible(waiter.tracee, own->address, caller.tracee, futex.address);
}

// Evaluates the comparison that the last argument of FUTEX_WAKE_OP encodes.
bool meets_condition(std::int32_t value, std::uint32_t encoded) {
  const std::int32_t operand = static_cast<std::int32_t>(encoded << 20) >> 20;
  switch (encoded >> 24 & 15) {
    case FUTEX_OP_CMP_EQ: return value == operand;
    case FUTEX_OP_CMP_NE: return value != operand;
    case FUTEX_OP_CMP_LT: return value < operand;
    case FUTEX_OP_CMP_LE: return value <= operand;
    case FUTEX_OP_CMP_GT: return value > operand;
    default: return value >= operand;
  }
}

}  // namespace

Outcome Futexes::futex(Thread& thread, Address address, int operation, std::uint32_t value,
                       std::uint64_t fourth, Address other, std::uint32_t last) {
  scheduler_.step();
  const int command = operation & FUTEX_CMD_MASK;
  const bool has_bits = command == FUTEX_WAIT_BITSET || command == FUTEX_WAKE_BITSET;
  const FutexWait futex{address, (operation & FUTEX_PRIVATE_FLAG) == 0,
                        has_bits ? last : FUTEX_BITSET_MATCH_ANY, value};
  if (address % sizeof value != 0 || futex.bits == 0) return -EINVAL;

  const clockid_t clock =
      (operation & FUTEX_CLOCK_REALTIME) != 0 ? CLOCK_REALTIME : CLOCK_MONOTONIC;
  const auto count = static_cast<int>(value);
  const auto second_count = static_cast<int>(fourth);
  switch (command) {
    case FUTEX_WAIT: return wait(thread, futex, scheduler_.timeout_at(thread, fourth));
    case FUTEX_WAIT_BITSET:
      return wait(thread, futex, scheduler_.timeout_at(thread, fourth, clock));
    case FUTEX_WAKE:
    case FUTEX_WAKE_BITSET: return wake(thread, futex, std::max(count, 1));
    case FUTEX_REQUEUE:
    case FUTEX_CMP_REQUEUE: {
      // No thread waits in the real kernel, so running the call there only validates the arguments
      // and the futex word.
      if (const long error = thread.tracee.carry_out()) return error;
      const long woken = wake(thread, futex, count);
      return woken + requeue(thread, futex, other, second_count);
    }
    case FUTEX_WAKE_OP: {
      const std::int32_t before = thread.tracee.get<std::int32_t>(other).value_or(0);
      if (const long error = thread.tracee.carry_out()) return error;
      const long woken = wake(thread, futex, std::max(count, 1));
      if (!meets_condition(before, last)) return woken;
      return woken + wake(thread, {other, futex.is_shared, futex.bits}, std::max(second_count, 1));
    }
    default: return -ENOSYS;
  }
}

Outcome Futexes::wait(const Thread& thread, const FutexWait& futex, const Timeout& timeout) {
  if (timeout.error != 0) return timeout.error;
  const std::optional<std::uint32_t> present = thread.tracee.get<std::uint32_t>(futex.address);
  if (present != futex.value) return present ? -EAGAIN : -EFAULT;

  const long on_signal = timeout.deadline == no_deadline ? restart_if_asked : restart_unless_caught;
  return Wait{.deadline = timeout.deadline,
              .on_timeout = -ETIMEDOUT,
              .on_signal = on_signal,
              .futex = futex,
              .follows_wall_clock = timeout.follows_wall_clock};
}

// Returns the waiters that have waited longest.
std::vector<Thread*> Futexes::waiters_of(const Thread& caller, const FutexWait& futex,
                                         int count_max) const {
  std::vector<Thread*> waiters;
  for (Thread& thread : scheduler_.threads) {
    if (waits_on(thread, caller, futex)) waiters.push_back(&thread);
  }
  sort_range(waiters, {}, [](const Thread* waiter) { return waiter->call->began; });
  waiters.resize(std::min(waiters.size(), static_cast<std::size_t>(count_max)));
  return waiters;
}

long Futexes::wake(const Thread& caller, const FutexWait& futex, int count_max) {
  const std::vector<Thread*> waiters = waiters_of(caller, futex, count_max);
  for (Thread* waiter : waiters) Scheduler::wake(*waiter, 0);
  if (!waiters.empty()) scheduler_.cost().on_work();
  return std::ssize(waiters);
}

// The address of the target futex in another process is unknown. So a waiter in another process
// gets a spurious wake-up, which futex(2) allows.
long Futexes::requeue(const Thread& caller, const FutexWait& from, Address to, int count_max) {
  const std::vector<Thread*> waiters = waiters_of(caller, from, count_max);
  for (Thread* waiter : waiters) {
    waiter->wait.futex->address = to;
    if (waiter->process != caller.process) Scheduler::wake(*waiter, 0);
  }
  return std::ssize(waiters);
}

void Futexes::wake_changed() {
  for (Thread& thread : scheduler_.threads) {
    const std::optional<FutexWait>& futex = thread.wait.futex;
    if (futex && futex->is_shared &&
        thread.tracee.get<std::uint32_t>(futex->address) != futex->value)
      Scheduler::wake(thread, 0);
  }
}

}  // namespace faultline::sim::process
