#include "sim/process/calls/polls.h"

#include <algorithm>

namespace faultline::sim::process {
namespace {

constexpr unsigned polled_files_max = 1 << 16;

Time deadline_after_ms(const Thread& thread, int timeout_ms) {
  return timeout_ms < 0 ? no_deadline : deadline_after(thread, timeout_ms * 1ms);
}

// Sets `revents` of each entry, and adds the files without events to `wait`. Returns whether any
// `revents` has changed.
bool poll_now(const Process& process, const Tcp& tcp, std::vector<pollfd>& entries, Wait& wait) {
  std::vector<Descriptor> files;
  std::vector<pollfd> borrowed;
  for (const pollfd& entry : entries) {
    files.push_back(entry.fd >= 0 ? process.borrow(entry.fd) : Descriptor());
    borrowed.push_back({files.back().number(), entry.events, 0});
  }
  if (!borrowed.empty()) TEMP_FAILURE_RETRY(::poll(borrowed.data(), borrowed.size(), 0));

  bool has_changed = false;
  for (std::size_t i = 0; i < entries.size(); ++i) {
    short events = entries[i].fd >= 0 && !files[i] ? short{POLLNVAL} : borrowed[i].revents;
    if ((events & POLLHUP) != 0 && tcp.has_error(files[i])) events |= POLLERR;
    if (std::exchange(entries[i].revents, events) != events) has_changed = true;
    if (events == 0 && files[i]) wait.files.push_back({std::move(files[i]), entries[i].events});
  }
  return has_changed;
}

// The kernel writes the remaining real time into the timeout argument. This function overwrites
// that value with the remaining simulated time.
template <class Length>
Outcome with_time_left(Outcome outcome, const Thread& thread, Address timeout, const Length& given,
                       const Length& left) {
  const bool waits = std::holds_alternative<Wait>(outcome) && !thread.is_signalled;
  thread.tracee.put(timeout, waits ? given : left);
  return outcome;
}

// An interrupted call needs help from the kernel only if the call has its own signal mask.
Wait poll_wait(const Thread& thread, Time deadline, Address mask = 0) {
  Wait wait{
      .deadline = deadline, .on_timeout = 0, .signal_mask = thread.tracee.get<SignalSet>(mask)};
  if (!wait.signal_mask) wait.on_signal = restart_unless_caught;
  return wait;
}

}  // namespace

std::optional<long> check_signalfds(Thread& thread, Wait& wait) {
  const SignalSet signals = thread.process->signalfd_signals;
  if (signals == 0) return std::nullopt;

  const SignalSet pending = thread.tracee.pending_signals() & signals;
  wait.awaited_signals = signals & ~pending;
  return pending != 0 ? thread.tracee.try_without_blocking() : std::nullopt;
}

Outcome Polls::poll(Thread& thread, Address entries, unsigned count, int timeout_ms) {
  return poll_entries(thread, entries, count,
                      poll_wait(thread, deadline_after_ms(thread, timeout_ms)));
}

Outcome Polls::ppoll(Thread& thread, Address entries, unsigned count, Address timeout,
                     Address mask) {
  const auto [error, deadline, is_wall] = scheduler_.timeout_at(thread, timeout);
  if (error != 0) return error;

  const timespec given = thread.tracee.get<timespec>(timeout).value_or(timespec{});
  Outcome outcome = poll_entries(thread, entries, count, poll_wait(thread, deadline, mask));
  return with_time_left(std::move(outcome), thread, timeout, given,
                        timespec_of(deadline - scheduler_.now()));
}

Outcome Polls::poll_entries(Thread& thread, Address address, unsigned count, Wait wait) {
  scheduler_.step();
  if (count > polled_files_max) return -EINVAL;
  if (const std::optional<long> result = check_signalfds(thread, wait)) return *result;

  std::vector<pollfd> entries(count);
  const std::size_t bytes = entries.size() * sizeof(pollfd);
  if (!thread.tracee.read(address, entries.data(), bytes)) return -EFAULT;
  if (poll_now(*thread.process, tcp_, entries, wait) &&
      !thread.tracee.write(address, entries.data(), bytes))
    return -EFAULT;

  const long ready =
      std::ranges::count_if(entries, [](const pollfd& entry) { return entry.revents != 0; });
  return ready > 0 ? Outcome(ready) : std::move(wait);
}

Outcome Polls::select(Thread& thread, int count, Address readable, Address writable,
                      Address exceptional, Address timeout) {
  constexpr long second = 1s / 1us;
  const timeval given = thread.tracee.get<timeval>(timeout).value_or(timeval{});
  const long seconds = std::min<long>(given.tv_sec, INT32_MAX) + given.tv_usec / second;
  const std::optional<Duration> length = duration_of(timeval{seconds, given.tv_usec % second});
  if (!length) return -EINVAL;

  const Time deadline = timeout == 0 ? no_deadline : deadline_after(thread, *length);
  Outcome outcome =
      select_sets(thread, count, {readable, writable, exceptional}, poll_wait(thread, deadline));
  return with_time_left(std::move(outcome), thread, timeout, given,
                        timeval_of(deadline - scheduler_.now()));
}

Outcome Polls::pselect6(Thread& thread, int count, Address readable, Address writable,
                        Address exceptional, Address timeout, Address mask_and_size) {
  const auto [error, deadline, is_wall] = scheduler_.timeout_at(thread, timeout);
  if (error != 0) return error;

  const timespec given = thread.tracee.get<timespec>(timeout).value_or(timespec{});
  const Address mask = thread.tracee.get<Address>(mask_and_size).value_or(0);
  Outcome outcome = select_sets(thread, count, {readable, writable, exceptional},
                                poll_wait(thread, deadline, mask));
  return with_time_left(std::move(outcome), thread, timeout, given,
                        timespec_of(deadline - scheduler_.now()));
}

Outcome Polls::select_sets(Thread& thread, int count, const std::array<Address, 3>& addresses,
                           Wait wait) {
  constexpr std::array<short, 3> asked{POLLIN, POLLOUT, POLLPRI};
  constexpr std::array<short, 3> reported{POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR, POLLPRI};
  scheduler_.step();
  if (count < 0) return -EINVAL;
  if (const std::optional<long> result = check_signalfds(thread, wait)) return *result;

  // Old programs pass their descriptor limit as `count`, with a plain fd_set. Linux reads the set
  // only up to the size of the descriptor table.
  if (count > FD_SETSIZE && !thread.process->borrow(count - 1)) count = FD_SETSIZE;
  std::array<std::vector<std::uint64_t>, 3> sets;
  long ready = 0;
  for (std::size_t index = 0; index < sets.size(); ++index) {
    if (addresses[index] == 0) continue;
    std::vector<std::uint64_t>& set = sets[index];
    set.resize(static_cast<std::size_t>(count + 63) / 64);
    if (!thread.tracee.read(addresses[index], set.data(), std::span(set).size_bytes()))
      return -EFAULT;

    std::vector<pollfd> entries;
    const auto word_of = [&](int file) -> std::uint64_t& {
      return set[static_cast<std::size_t>(file) / 64];
    };
    for (int file = 0; file < count; ++file) {
      if ((word_of(file) >> file % 64 & 1) != 0) entries.push_back({file, asked[index], 0});
    }
    poll_now(*thread.process, tcp_, entries, wait);

    std::ranges::fill(set, 0);
    for (const pollfd& entry : entries) {
      if ((entry.revents & POLLNVAL) != 0) return -EBADF;
      if ((entry.revents & reported[index]) == 0) continue;
      word_of(entry.fd) |= std::uint64_t{1} << entry.fd % 64;
      ++ready;
    }
  }

  // The sets must stay as they are until the call returns.
  wait.on_timeout.reset();
  if (ready == 0 && wait.deadline > scheduler_.now()) return wait;
  for (std::size_t index = 0; index < sets.size(); ++index)
    thread.tracee.write(addresses[index], sets[index].data(), std::span(sets[index]).size_bytes());
  return ready;
}

Outcome Polls::epoll_wait(Thread& thread, int set, Address events, int capacity, int timeout_ms) {
  return epoll_pwait(thread, set, events, capacity, timeout_ms, 0);
}

Outcome Polls::epoll_pwait(Thread& thread, int set, Address events, int capacity, int timeout_ms,
                           Address mask) {
  return poll_epoll_set(thread, set, events, capacity,
                        poll_wait(thread, deadline_after_ms(thread, timeout_ms), mask));
}

Outcome Polls::epoll_pwait2(Thread& thread, int set, Address events, int capacity, Address timeout,
                            Address mask) {
  const auto [error, deadline, is_wall] = scheduler_.timeout_at(thread, timeout);
  return error != 0
             ? error
             : poll_epoll_set(thread, set, events, capacity, poll_wait(thread, deadline, mask));
}

Outcome Polls::poll_epoll_set(Thread& thread, int set, Address events, int capacity, Wait wait) {
  scheduler_.step();
  if (const std::optional<long> result = check_signalfds(thread, wait)) return *result;

  Descriptor file = thread.process->borrow(set);
  if (!file || capacity <= 0) return Native{};
  if (file.is_ready(POLLIN))
    return tcp_.has_errors() ? take_events_with_errors(thread, file, events) : Native{};
  wait.files.push_back({std::move(file), POLLIN});
  return wait;
}

Outcome Polls::take_events_with_errors(Thread& thread, const Descriptor& set, Address events) {
  const long count = thread.tracee.carry_out();
  if (count <= 0) return count;

  std::vector<epoll_event> taken(static_cast<std::size_t>(count));
  const std::size_t bytes = std::span(taken).size_bytes();
  if (!thread.tracee.read(events, taken.data(), bytes)) return -EFAULT;
  tcp_.add_errors(set, taken);
  return thread.tracee.write(events, taken.data(), bytes) ? count : -EFAULT;
}

}  // namespace faultline::sim::process
