// The supervisor's answers to the calls that read, write or wait for files.
//
// The kernel keeps pipes, eventfds, epoll sets and the sockets that stand for connections. The supervisor borrows the program's
// descriptor, asks whether the file is ready, and lets the call go to the kernel only if it is.
#include <fcntl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/time.h>
#include <sys/uio.h>

#include <algorithm>
#include <cerrno>

#include "sim/process/proc_files.h"
#include "sim/process/supervisor.h"

namespace faultline::sim::process {
namespace {

constexpr std::size_t waited_files_max = 4096;
constexpr std::size_t printed_bytes_max = 1 << 20;  // by one call

long print(const Tracee& tracee, LineBuffer& lines) {
  if (tracee.call_number() == SYS_sendfile) return -EINVAL;
  const std::optional<std::string> text = tracee.gather(printed_bytes_max);
  if (text) lines.add(*text);
  return text ? std::ssize(*text) : -EFAULT;
}

bool may_block(const Tracee& tracee, const Descriptor& file) {
  const Tracee::Arguments arguments = tracee.arguments();
  const long number = tracee.call_number();
  std::uint64_t flags = 0;
  if (number == SYS_recvmsg || number == SYS_sendmsg) flags = arguments[2];
  if (number == SYS_recvfrom || number == SYS_sendto || number == SYS_recvmmsg || number == SYS_sendmmsg) flags = arguments[3];
  return (flags & MSG_DONTWAIT) == 0 && (::fcntl(file.number(), F_GETFL) & O_NONBLOCK) == 0;
}

// Sets `revents` of each entry, and adds its file to `block`. Returns: how many entries are ready.
long poll_now(const Process& process, std::vector<pollfd>& entries, Block& block) {
  std::vector<pollfd> borrowed;
  for (const pollfd& entry : entries) {
    block.files.push_back({entry.fd >= 0 ? process.borrow(static_cast<std::uint64_t>(entry.fd)) : Descriptor(), entry.events});
    borrowed.push_back({block.files.back().file.number(), entry.events, 0});
  }
  TEMP_FAILURE_RETRY(::poll(borrowed.data(), borrowed.size(), 0));
  for (std::size_t i = 0; i < entries.size(); ++i)
    entries[i].revents = entries[i].fd >= 0 && borrowed[i].fd < 0 ? short{POLLNVAL} : borrowed[i].revents;
  return std::ranges::count_if(entries, [](const pollfd& entry) { return entry.revents != 0; });
}

std::optional<std::uint64_t> mask_at(const Tracee& tracee, Address address) {
  return address == 0 ? std::nullopt : tracee.get<std::uint64_t>(address);
}

}  // namespace

Answer Supervisor::read_file(Thread& thread) {
  Descriptor file = thread.process->borrow(thread.tracee.arguments()[0]);
  struct stat status{};
  if (::fstat(file.number(), &status) != 0 || S_ISDIR(status.st_mode)) return Native{};
  if (S_ISREG(status.st_mode) && data_ && data_->holds(status)) return data_->read(thread);
  if (S_ISREG(status.st_mode)) {
    const std::optional<long> count = status.st_size == 0 ? read_proc_file(thread.tracee, file) : std::nullopt;
    return count ? Answer(*count) : Native{};
  }
  if (S_ISCHR(status.st_mode) && (status.st_rdev == makedev(1, 8) || status.st_rdev == makedev(1, 9))) {  // /dev/random, urandom
    const std::vector<iovec> buffers = thread.tracee.buffers();
    return buffers.empty() ? 0 : put_random(thread, reinterpret_cast<Address>(buffers[0].iov_base), buffers[0].iov_len);
  }
  step();
  if (S_ISSOCK(status.st_mode)) {
    if (const int error = sockets_.take_error(file, status.st_ino)) return -error;
  }
  if (!may_block(thread.tracee, file) || is_ready(file, POLLIN)) return Native{};
  return wait_for_file(thread, std::move(file), POLLIN);
}

Answer Supervisor::write_file(Thread& thread) {
  Tracee& tracee = thread.tracee;
  Descriptor file = thread.process->borrow(tracee.arguments()[0]);
  struct stat status{};
  if (::fstat(file.number(), &status) != 0) return Native{};
  if (S_ISREG(status.st_mode)) return data_ && data_->holds(status) ? data_->write(thread) : Native{};
  step();
  if (S_ISCHR(status.st_mode)) {
    const std::optional<Output> output = container_.output_of(status.st_rdev);
    if (!output) return Native{};
    return print(tracee, output == Output::standard ? output_ : errors_);
  }
  if (!may_block(tracee, file)) return Native{};
  if (!is_ready(file, POLLOUT)) return wait_for_file(thread, std::move(file), POLLOUT);
  // There may be less space than the call needs. It then writes a part, as it may after a signal, and the caller goes on.
  const int flags = ::fcntl(file.number(), F_GETFL);
  ::fcntl(file.number(), F_SETFL, flags | O_NONBLOCK);
  const long written = tracee.call(tracee.call_number(), tracee.arguments());
  ::fcntl(file.number(), F_SETFL, flags);
  return written;
}

Answer Supervisor::wait_for_file(Thread& thread, Descriptor file, short events) {
  timeval timeout{};
  socklen_t size = sizeof timeout;
  ::getsockopt(file.number(), SOL_SOCKET, events == POLLIN ? SO_RCVTIMEO : SO_SNDTIMEO, &timeout, &size);
  Block block;
  if (timerisset(&timeout)) block.deadline = end_of(thread, duration_of({timeout.tv_sec, timeout.tv_usec * 1000}));
  block.files.push_back({std::move(file), events});
  return keep_waiting(thread, std::move(block)).value_or(Answer(-EAGAIN));
}

// For a call whose files are not ready. A pending signal ends the call in the kernel at once, with the result that Linux gives.
// Returns: nothing if its time is over.
std::optional<Answer> Supervisor::keep_waiting(Thread& thread, Block block) {
  if (thread.is_signalled) return Native{};
  if (block.deadline > now()) return block;
  is_turn_over_ = true;
  return std::nullopt;
}

Answer Supervisor::poll_files(Thread& thread) {
  step();
  const Tracee& tracee = thread.tracee;
  const Tracee::Arguments arguments = tracee.arguments();
  if (arguments[1] > waited_files_max) return -EINVAL;
  std::vector<pollfd> entries(arguments[1]);
  if (!tracee.read(arguments[0], entries.data(), entries.size() * sizeof(pollfd))) return -EFAULT;
  Block block;
  if (tracee.call_number() == SYS_ppoll) {
    if (const std::optional<timespec> time = tracee.get<timespec>(arguments[2]))
      block.deadline = end_of(thread, duration_of(*time));
    block.signal_mask = mask_at(tracee, arguments[3]);
  } else if (const auto milliseconds = static_cast<int>(arguments[2]); milliseconds >= 0) {
    block.deadline = end_of(thread, milliseconds * 1ms);
  }
  const long ready = poll_now(*thread.process, entries, block);
  if (ready == 0) {
    if (std::optional<Answer> answer = keep_waiting(thread, std::move(block))) return *std::move(answer);
  }
  return tracee.write(arguments[0], entries.data(), entries.size() * sizeof(pollfd)) ? ready : -EFAULT;
}

Answer Supervisor::select_files(Thread& thread) {
  constexpr short events_of_set[] = {POLLIN, POLLOUT, POLLPRI};
  constexpr short results_of_set[] = {POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR, POLLPRI};
  step();
  const Tracee& tracee = thread.tracee;
  const Tracee::Arguments arguments = tracee.arguments();
  const std::size_t count = std::min<std::size_t>(static_cast<unsigned>(arguments[0]), FD_SETSIZE);
  const std::size_t set_bytes = (count + 63) / 64 * 8;
  fd_set sets[3]{};
  std::vector<pollfd> entries;
  for (std::size_t set = 0; set < 3; ++set) {
    if (arguments[1 + set] != 0 && !tracee.read(arguments[1 + set], &sets[set], set_bytes)) return -EFAULT;
    for (int number = 0; number < static_cast<int>(count); ++number) {
      if (FD_ISSET(number, &sets[set])) entries.push_back({number, events_of_set[set], 0});
    }
  }
  // select has microseconds where pselect6 has nanoseconds.
  const long unit = tracee.call_number() == SYS_select ? 1000 : 1;
  const std::optional<timespec> time = tracee.get<timespec>(arguments[4]);
  const Time deadline = time ? end_of(thread, duration_of({time->tv_sec, time->tv_nsec * unit})) : no_deadline;
  Block block{.deadline = deadline};
  if (unit == 1) block.signal_mask = mask_at(tracee, mask_at(tracee, arguments[5]).value_or(0));
  poll_now(*thread.process, entries, block);
  long ready = 0;
  for (const pollfd& entry : entries) {
    const auto set = std::ranges::find(events_of_set, entry.events) - events_of_set;
    if ((entry.revents & POLLNVAL) != 0) return -EBADF;
    if ((entry.revents & results_of_set[set]) != 0) ++ready;
    if ((entry.revents & results_of_set[set]) == 0) FD_CLR(entry.fd, &sets[set]);
  }
  if (ready == 0) {
    if (std::optional<Answer> answer = keep_waiting(thread, std::move(block))) return *std::move(answer);
  }
  for (std::size_t set = 0; set < 3; ++set) tracee.write(arguments[1 + set], &sets[set], arguments[1 + set] != 0 ? set_bytes : 0);
  const timespec left = timespec_of(deadline - now());
  if (time) tracee.put(arguments[4], timespec{left.tv_sec, left.tv_nsec / unit});
  return ready;
}

Answer Supervisor::wait_for_epoll(Thread& thread) {
  step();
  const Tracee::Arguments arguments = thread.tracee.arguments();
  Descriptor set = thread.process->borrow(arguments[0]);
  if (!set || is_ready(set, POLLIN)) return Native{};
  Block block;
  if (const auto milliseconds = static_cast<int>(arguments[3]); milliseconds >= 0)
    block.deadline = end_of(thread, milliseconds * 1ms);
  if (thread.tracee.call_number() == SYS_epoll_pwait) block.signal_mask = mask_at(thread.tracee, arguments[4]);
  block.files.push_back({std::move(set), POLLIN});
  return keep_waiting(thread, std::move(block)).value_or(Answer(0));
}

}  // namespace faultline::sim::process
