#include "sim/process/copies/descriptor_image.h"

#include <fcntl.h>
#include <linux/kcmp.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/sysmacros.h>

#include <filesystem>
#include <sstream>

namespace faultline::sim::process {
namespace {

constexpr std::array timeout_options{SO_RCVTIMEO, SO_SNDTIMEO};
constexpr unsigned memory_devices = 1;  // The major number of /dev/null and /dev/urandom.

std::size_t unread_bytes(const Descriptor& file) {
  int count = 0;
  ::ioctl(file.number(), FIONREAD, &count);
  return static_cast<std::size_t>(count);
}

/// Returns what a pipe holds, and leaves it there.
Result<std::string> content_of_pipe(const Descriptor& pipe) {
  std::string bytes(unread_bytes(pipe), '\0');
  int ends[2] = {-1, -1};
  if (bytes.empty()) return bytes;
  std::ignore = ::pipe2(ends, O_CLOEXEC);
  const Descriptor reading(ends[0]);
  const Descriptor writing(ends[1]);
  if (::tee(pipe.number(), ends[1], bytes.size(), SPLICE_F_NONBLOCK) != std::ssize(bytes) ||
      ::read(ends[0], bytes.data(), bytes.size()) != std::ssize(bytes))
    return not_copied("one of its pipes is too full");
  return bytes;
}

// Before Linux 6.5, only a read shows whether an eventfd is a semaphore.
bool is_semaphore(const Descriptor& event, const std::string& details, std::uint64_t count) {
  constexpr std::string_view label = "eventfd-semaphore:";
  if (details.find(label) != std::string::npos) return number_after(label, details, 10) != 0;

  eventfd_t taken = 0;
  ::eventfd_write(event.number(), 2);
  ::eventfd_read(event.number(), &taken);
  if (taken == 1) return ::eventfd_read(event.number(), &taken) == 0;
  if (count > 0) ::eventfd_write(event.number(), count);
  return false;
}

bool is_same_inode(const Descriptor& one, const Descriptor& other) {
  const struct stat first = one.status();
  const struct stat second = other.status();
  return first.st_ino == second.st_ino && first.st_dev == second.st_dev;
}

}  // namespace

Result<DescriptorImage> DescriptorImage::take(const Remote& process, const Tcp& tcp) {
  Files files;
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(
           "/proc/" + std::to_string(process.tracee().id()) + "/fd", ignored)) {
    const int number = std::stoi(entry.path().filename());
    files[number] = process.borrow(number);
  }

  DescriptorImage image;
  for (const auto& [number, file] : files) TRY(image.add(number, files, process, tcp));
  TRY(image.find_other_ends(files));
  return image;
}

Result<> DescriptorImage::add(int number, const Files& files, const Remote& process,
                              const Tcp& tcp) {
  const Descriptor& file = files.at(number);
  const struct stat status = file.status();
  const std::string path = process.proc_link("fd/" + std::to_string(number));
  const std::string details = process.proc_text("fdinfo/" + std::to_string(number));
  Entry& entry = entries_[number];
  entry.flags = static_cast<int>(number_after("flags:", details, 8));
  if (details.find("lock:") != std::string::npos) return not_copied("it holds a lock on " + path);

  for (const auto& [earlier, other] : files) {
    if (earlier == number) break;
    if (!is_same_inode(file, other)) continue;
    const pid_t id = process.tracee().id();
    const long order = ::syscall(SYS_kcmp, id, id, KCMP_FILE, earlier, number);
    if (order < 0) return not_copied("this machine refuses the system call kcmp");
    if (order > 0) continue;
    entry = {.kind = Kind::duplicate, .flags = entry.flags, .other = earlier};
    return {};
  }

  if (S_ISSOCK(status.st_mode)) return add_socket(entry, file, tcp);
  if (path == "anon_inode:[eventpoll]") return add_watched(entry, details, files);
  const bool is_named = S_ISREG(status.st_mode) || S_ISDIR(status.st_mode) ||
                        (S_ISCHR(status.st_mode) && major(status.st_rdev) == memory_devices);
  if (const std::optional<Output> output = process.container().output_of(status.st_rdev)) {
    entry.kind = Kind::output;
    entry.output = *output;
  } else if (path.starts_with("pipe:")) {
    entry.kind = Kind::pipe;
    entry.position = static_cast<std::uint64_t>(::fcntl(file.number(), F_GETPIPE_SZ));
    if ((entry.flags & O_ACCMODE) == O_RDONLY) entry.unread = TRY(content_of_pipe(file));
  } else if (path == "anon_inode:[eventfd]") {
    entry.kind = Kind::event;
    entry.position = number_after("eventfd-count:", details, 16);
    entry.type = is_semaphore(file, details, entry.position) ? EFD_SEMAPHORE : 0;
  } else if (is_named && path.starts_with('/') && !is_deleted_path(path)) {
    entry.file = process.version_of(path);
    entry.position = number_after("pos:", details, 10);
  } else {
    return not_copied("it has opened " + path);
  }
  return {};
}

Result<> DescriptorImage::add_socket(Entry& entry, const Descriptor& file, const Tcp& tcp) {
  for (std::size_t index = 0; index < timeout_options.size(); ++index) {
    socklen_t size = sizeof(timeval);
    ::getsockopt(file.number(), SOL_SOCKET, timeout_options[index], &entry.timeouts[index], &size);
  }
  if (const Tcp::Socket socket = tcp.find(file.status())) {
    ENSURE(socket->state == TcpSocket::State::closed);
    entry.kind = Kind::tcp;
    entry.tcp = {socket->family, socket->options, socket->resets_on_close};
    return {};
  }

  const auto is_unnamed = [&](auto* get_name) {
    sockaddr_storage address{};
    socklen_t size = sizeof address;
    return get_name(file.number(), reinterpret_cast<sockaddr*>(&address), &size) == 0 &&
           address.ss_family == AF_UNIX && size == sizeof address.ss_family;
  };
  const bool is_half_closed = file.poll(POLLRDHUP) == POLLRDHUP;
  if (!is_unnamed(::getsockname) || !is_unnamed(::getpeername) || is_half_closed ||
      unread_bytes(file) > 0)
    return not_copied("it has a socket that is in use");
  entry.kind = Kind::socket_pair;
  entry.type = file.socket_option(SOL_SOCKET, SO_TYPE);
  return {};
}

// The kernel does not tell which edges it has reported, or in which order files have become ready.
Result<> DescriptorImage::add_watched(Entry& entry, const std::string& details,
                                      const Files& files) {
  entry.kind = Kind::epoll;
  std::size_t ready = 0;
  std::istringstream lines(details);
  for (std::string line; std::getline(lines, line);) {
    if (!line.starts_with("tfd:")) continue;
    const auto number = static_cast<int>(number_after("tfd:", line, 10));
    const auto events = static_cast<std::uint32_t>(number_after("events:", line, 16));
    const auto file = files.find(number);
    if (file == files.end() || file->second.status().st_ino != number_after("ino:", line, 16))
      return not_copied("it watches a file whose descriptor it has closed");

    if (file->second.is_ready(static_cast<short>(events)) &&
        (++ready > 1 || (events & EPOLLET) != 0))
      return not_copied("one of its epoll sets has events");
    entry.watched[number] = {events, {.u64 = number_after("data:", line, 16)}};
  }
  return {};
}

// Only a byte that passes through a socket pair shows which ends belong together.
Result<> DescriptorImage::find_other_ends(const Files& files) {
  for (auto& [number, entry] : entries_) {
    const Descriptor& file = files.at(number);
    const bool is_pipe = entry.kind == Kind::pipe;
    const bool has_sent = entry.kind == Kind::socket_pair && entry.other == none &&
                          ::send(file.number(), ".", 1, without_waiting) == 1;
    for (auto& [other_number, other] : entries_) {
      if (other_number == number || other.kind != entry.kind) continue;
      char byte = 0;
      const Descriptor& other_file = files.at(other_number);
      const bool is_other_end =
          is_pipe ? is_same_inode(file, other_file)
                  : has_sent && ::recv(other_file.number(), &byte, 1, MSG_DONTWAIT) == 1;
      if (!is_other_end) continue;
      if (is_pipe && (entry.flags & O_ACCMODE) + (other.flags & O_ACCMODE) != O_WRONLY)
        return not_copied("it has opened an end of a pipe twice");
      entry.other = other_number;
      other.other = number;
    }
  }
  return {};
}

Result<> DescriptorImage::restore(const Remote& process, Tcp& tcp, FileIds& ids) const {
  TRY(process.call(SYS_close_range, 0, ~0u, 0));
  for (const auto& [number, entry] : entries_) {
    if (entry.kind != Kind::pipe && entry.kind != Kind::socket_pair) {
      TRY(move(TRY(make(entry, process, tcp, ids)), number, process));
    } else if (entry.other == none || entry.other > number) {
      TRY(make_pair(number, process));
    }
  }

  for (const auto& [number, entry] : entries_) {
    for (const auto& [watched, event] : entry.watched)
      TRY(process.call(SYS_epoll_ctl, number, EPOLL_CTL_ADD, watched, process.put(event)));
  }
  return {};
}

Result<long> DescriptorImage::make(const Entry& entry, const Remote& process, Tcp& tcp,
                                   FileIds& ids) const {
  if (entry.kind == Kind::duplicate) return process.call(SYS_dup, entry.other);
  if (entry.kind == Kind::epoll) return process.call(SYS_epoll_create1, 0);
  if (entry.kind == Kind::output)
    return process.call(SYS_openat, AT_FDCWD,
                        process.put_text(process.container().path_of(entry.output)),
                        entry.flags | O_NOCTTY);
  if (entry.kind == Kind::tcp) {
    const long number = tcp.open_like(process.thread(), entry.tcp);
    return number >= 0 ? Result<long>(number) : not_copied("its copy gets no socket");
  }

  if (entry.kind == Kind::event) {
    const long number = TRY(process.call(SYS_eventfd2, 0, entry.type));
    if (entry.position > 0) ::eventfd_write(process.borrow(number).number(), entry.position);
    return number;
  }
  const long number = TRY(process.open(entry.file, entry.flags, ids));
  if (entry.position > 0) TRY(process.call(SYS_lseek, number, entry.position, SEEK_SET));
  return number;
}

Result<> DescriptorImage::make_pair(int number, const Remote& process) const {
  const Entry& entry = entries_.at(number);
  std::array places{number, entry.other};
  if (entry.kind == Kind::pipe) {
    if ((entry.flags & O_ACCMODE) == O_WRONLY) std::swap(places[0], places[1]);
    TRY(process.call(SYS_pipe2, process.scratch(), 0));
  } else {
    TRY(process.call(SYS_socketpair, AF_UNIX, entry.type, 0, process.scratch()));
  }

  // Each end may have got the number that the other one needs.
  auto ends = process.get<std::array<int, 2>>();
  for (int& end : ends) {
    const long high = TRY(process.call(SYS_fcntl, end, F_DUPFD, entries_.rbegin()->first + 1));
    TRY(process.call(SYS_close, std::exchange(end, static_cast<int>(high))));
  }

  if (entry.kind == Kind::pipe) {
    const Descriptor writing = process.borrow(ends[1]);
    const std::string unread = places[0] == none ? "" : entries_.at(places[0]).unread;
    ::fcntl(writing.number(), F_SETPIPE_SZ, entry.position);
    std::ignore = ::write(writing.number(), unread.data(), unread.size());
  }
  TRY(move(ends[0], places[0], process));
  return move(ends[1], places[1], process);
}

/// Gives the descriptor the number and the settings of an entry. With `none` it is only closed.
Result<> DescriptorImage::move(long from, int to, const Remote& process) const {
  if (from != to && to != none) TRY(process.call(SYS_dup3, from, to, 0));
  if (from != to) TRY(process.call(SYS_close, from));
  if (to == none) return {};

  const Entry& entry = entries_.at(to);
  TRY(process.call(SYS_fcntl, to, F_SETFD, (entry.flags & O_CLOEXEC) != 0 ? FD_CLOEXEC : 0));
  const Descriptor file = process.borrow(to);
  ::fcntl(file.number(), F_SETFL, entry.flags);
  for (std::size_t index = 0; index < timeout_options.size() && entry.kind != Kind::duplicate;
       ++index)
    ::setsockopt(file.number(), SOL_SOCKET, timeout_options[index], &entry.timeouts[index],
                 sizeof(timeval));
  return {};
}

}  // namespace faultline::sim::process
