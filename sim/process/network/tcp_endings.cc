// What a program sees of a connection that has been shut down, closed or broken, where the Unix
// socket that stands for it behaves otherwise. tests/supervisor compares all of it with Linux.
#include <sys/epoll.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <fstream>
#include <string>

#include "sim/process/network/tcp.h"

namespace faultline::sim::process {
namespace {

bool has_hung_up(const Descriptor& file) { return (file.poll(0) & POLLHUP) != 0; }

int unread_bytes_of(const Descriptor& file) {
  int unread = 0;
  ::ioctl(file.number(), FIONREAD, &unread);
  return unread;
}

/// For a connection within the program, sets ECONNRESET if the peer's close would have caused a TCP
/// reset.
void notice_local_reset(TcpSocket& socket, const Descriptor& file) {
  TcpSocket::LocalEnd* peer = socket.peer_end.get();
  if (peer == nullptr || peer->has_sent_reset || !has_hung_up(file)) return;

  // The Unix socket has an error of its own if its peer was closed with unread data.
  peer->has_sent_reset = file.socket_option(SOL_SOCKET, SO_ERROR) != 0 || peer->resets_on_close;
  if (peer->has_sent_reset) socket.error = ECONNRESET;
}

}  // namespace

Outcome Tcp::shutdown(TcpSocket& socket, const Descriptor& file, int how) {
  using enum TcpSocket::State;
  if (how < SHUT_RD || how > SHUT_RDWR) return -EINVAL;
  if (socket.state == closed || socket.state == failed) return -ENOTCONN;
  if (socket.state == connecting) {
    socket.fail_connect(ECONNRESET);
    return 0;
  }

  if (socket.state == listening) {
    if (how != SHUT_WR) ::shutdown(file.number(), SHUT_RDWR);
    close_listeners();
    return 0;
  }

  if (socket.is_over()) return -ENOTCONN;
  if (how != SHUT_RD) socket.has_shut_down_writing = true;
  if (how != SHUT_WR) socket.has_shut_down_reading = true;
  if (socket.has_shut_down_reading && socket.has_shut_down_writing) socket.watch_for_close(file);
  return Native{};
}

std::optional<long> Tcp::before_receive(const Thread& thread, TcpSocket& socket,
                                        const Descriptor& file, const Message& message) {
  if (socket.state == TcpSocket::State::closed || socket.state == TcpSocket::State::listening)
    return -ENOTCONN;
  notice_local_reset(socket, file);
  if (socket.error == 0 && socket.late_bytes.empty()) return std::nullopt;

  const auto unread = static_cast<std::size_t>(unread_bytes_of(file));
  if (!socket.late_bytes.empty()) {
    socket.late_bytes.insert(0, unread, '\0');
    if (unread > 0) ::recv(file.number(), socket.late_bytes.data(), unread, without_waiting);
    const long count = thread.tracee.scatter(message.regions, socket.late_bytes);
    if (count > 0 && (message.flags & MSG_PEEK) == 0) {
      socket.late_bytes.erase(0, static_cast<std::size_t>(count));
      if (socket.late_bytes_read) socket.late_bytes_read->set();
    }
    return count;
  }

  // Data that arrived before a reset can still be read.
  if (unread > 0) return std::nullopt;
  // After the end of the stream, only a write or SO_ERROR takes the error.
  return socket.has_peer_ended ? 0 : -take_error(socket, file);
}

std::optional<Outcome> Tcp::before_send(Thread& thread, TcpSocket& socket, const Descriptor& file,
                                        const Message& message) {
  using enum TcpSocket::State;
  if (socket.state == closed || socket.state == listening) {
    if ((message.flags & MSG_FASTOPEN) != 0) return -EOPNOTSUPP;
    if ((message.flags & MSG_NOSIGNAL) == 0)
      ::tgkill(thread.process->id, thread.tracee.id(), SIGPIPE);
    return -EPIPE;
  }
  if (socket.state == connecting) {
    if (!file.is_blocking() || (message.flags & MSG_DONTWAIT) != 0) return -EAGAIN;
    return wait_for_file(thread, Descriptor(::dup(file.number())), POLLOUT);
  }
  if (socket.error != 0) {
    // The kernel gives EPIPE itself, together with its signal.
    const int error = take_error(socket, file);
    return error == EPIPE ? std::nullopt : std::optional<Outcome>(-error);
  }

  TcpSocket::LocalEnd* peer = socket.peer_end.get();
  if (peer == nullptr || peer->has_sent_reset || socket.has_shut_down_writing || !has_hung_up(file))
    return std::nullopt;
  if (message.regions.empty()) return std::nullopt;

  // After an orderly close the first send succeeds, and the peer responds with a reset.
  const int error = take_error(socket, file);
  peer->has_sent_reset = true;
  return error != 0 ? -error
                    : static_cast<long>(
                          std::min<std::size_t>(total_size(message.regions), send_buffer_bytes));
}

int Tcp::take_error(TcpSocket& socket, const Descriptor& file) {
  notice_local_reset(socket, file);
  const int pair_error = file.socket_option(SOL_SOCKET, SO_ERROR);
  return socket.error != 0 ? std::exchange(socket.error, 0) : pair_error;
}

void Tcp::carry(const Socket& socket, Stream& stream) {
  socket->timers = socket->wanted_timers();
  relay_.carry(*socket, stream, [&] { broken_.push_back(socket); });
}

bool Tcp::has_error(const Descriptor& file) const {
  const Socket socket = find(file.status());
  return socket && socket->error != 0;
}

bool Tcp::has_errors() {
  // Many programs close a broken socket without taking its error.
  constexpr std::uint64_t checks_per_cleanup = 64;
  if (!broken_.empty() && ++error_checks_ % checks_per_cleanup == 0) forget_closed_sockets();
  std::erase_if(broken_, [this](const Socket& socket) {
    return socket->error == 0 || !sockets_.contains(socket->inode);
  });
  return !broken_.empty();
}

// An event has only the program's own data. proc_pid_fdinfo(5) has the inode for each.
void Tcp::add_errors(const Descriptor& set, std::span<epoll_event> events) const {
  const auto hangs_up = [](const epoll_event& event) { return (event.events & EPOLLHUP) != 0; };
  if (std::ranges::none_of(events, hangs_up)) return;

  std::ifstream lines("/proc/self/fdinfo/" + std::to_string(set.number()));
  for (std::string line; std::getline(lines, line);) {
    std::uint64_t data = 0;
    ino_t inode = 0;
    if (std::sscanf(line.c_str(), "tfd: %*d events: %*x data: %lx pos:%*d ino:%lx", &data,
                    &inode) != 2)
      continue;
    const auto found = sockets_.find(inode);
    if (found == sockets_.end() || found->second->error == 0) continue;
    for (epoll_event& event : events) {
      if (hangs_up(event) && event.data.u64 == data) event.events |= EPOLLERR;
    }
  }
}

}  // namespace faultline::sim::process
