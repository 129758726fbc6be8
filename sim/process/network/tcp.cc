// Implements the life cycle of a connecting TCP socket, from socket() to its connection.
#include "sim/process/network/tcp.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <sys/epoll.h>

#include <algorithm>
#include <fstream>
#include <set>

namespace faultline::sim::process {
namespace {

constexpr std::size_t filling_bytes = send_buffer_bytes / 2 + 1024;

int errno_of_connect(const Error& error) {
  if (error == Errc::timed_out) return ETIMEDOUT;
  return error == Errc::unreachable ? EHOSTUNREACH : ECONNREFUSED;
}

}  // namespace

Tcp::Tcp(Env& env, Container& container, Relay& relay)
    : env_(env),
      container_(container),
      machine_(container.options()),
      relay_(relay),
      open_files_(::epoll_create1(EPOLL_CLOEXEC)) {}

Tcp::Socket Tcp::find(const struct stat& status) const {
  const auto found = sockets_.find(status.st_ino);
  return S_ISSOCK(status.st_mode) && found != sockets_.end() ? found->second : nullptr;
}

void Tcp::set_send_buffer(const Descriptor& file) {
  ::setsockopt(file.number(), SOL_SOCKET, SO_SNDBUF, &send_buffer_bytes, sizeof send_buffer_bytes);
}

/// Sends enough padding that the program's end no longer polls as writable.
void Tcp::fill(const Descriptor& file) {
  ::send(file.number(), std::string(filling_bytes, '.').data(), filling_bytes, without_waiting);
}

void Tcp::drain(const Descriptor& file) {
  char bytes[8192];
  while (::recv(file.number(), bytes, sizeof bytes, without_waiting) > 0) {
  }
}

Tcp::Socket Tcp::add_socket(const Descriptor& file, int family) {
  const ino_t inode = file.status().st_ino;
  epoll_event entry{0, {.u64 = inode}};
  ::epoll_ctl(open_files_.number(), EPOLL_CTL_ADD, file.number(), &entry);
  set_send_buffer(file);

  Socket socket = sockets_[inode] = std::make_shared<TcpSocket>();
  socket->inode = inode;
  socket->family = family;
  socket->local = SocketAddress::any(family);
  if (sockets_.size() > sockets_before_cleanup_ + 64) forget_closed_sockets();
  return socket;
}

// The supervisor does not see the program close sockets. proc_pid_fdinfo(5) lists the sockets that
// are still open.
void Tcp::forget_closed_sockets() {
  std::set<ino_t> open;
  std::ifstream entries("/proc/self/fdinfo/" + std::to_string(open_files_.number()));
  for (std::string word; entries >> word;) {
    ino_t inode = 0;
    if (word == "data:" && entries >> std::hex >> inode) open.insert(inode);
  }

  for (const auto& [inode, socket] : sockets_) {
    if (!open.contains(inode)) socket->real = {};
  }
  std::erase_if(sockets_, [&](const auto& entry) { return !open.contains(entry.first); });
  sockets_before_cleanup_ = 2 * sockets_.size();
}

long Tcp::open(Thread& thread, int family, int flags) {
  const Address ends = thread.process->scratch();
  if (const long error = thread.tracee.call(SYS_socketpair, AF_UNIX, SOCK_STREAM | flags, 0, ends))
    return error;
  const auto [near, far] = thread.tracee.get<std::array<int, 2>>(ends).value_or(std::array{-1, -1});
  Descriptor far_end = thread.process->borrow(far);
  thread.tracee.call(SYS_close, far);

  const Descriptor file = thread.process->borrow(near);
  if (!file || !far_end) {
    thread.tracee.call(SYS_close, near);
    return -ENFILE;
  }
  set_send_buffer(far_end);
  add_socket(file, family)->far_end = std::move(far_end);
  return near;
}

long Tcp::open_like(Thread& thread, const UnconnectedSocket& original) {
  const long number = open(thread, original.family, 0);
  if (number < 0 || original.options.empty()) return number;
  TcpSocket& socket = *find(thread.process->borrow(number).status());
  socket.options = original.options;
  socket.resets_on_close = original.resets_on_close;
  const long error = make_real(thread, socket);
  return error != 0 ? error : number;
}

// Replaces the socket pair, keeping the descriptor number, so that the program can connect again
// after a failed attempt.
long Tcp::renew(Thread& thread, TcpSocket& socket, int number, const Descriptor& file) {
  const long fresh = open(thread, socket.family, file.is_blocking() ? 0 : SOCK_NONBLOCK);
  if (fresh < 0) return fresh;
  TcpSocket& renewed = *find(thread.process->borrow(fresh).status());
  renewed.options = std::move(socket.options);
  renewed.real = std::move(socket.real);
  renewed.resets_on_close = socket.resets_on_close;
  renewed.local = SocketAddress::of(RawAddress::local_of(renewed.real)).value_or(renewed.local);

  const bool closes_on_exec = thread.tracee.call(SYS_fcntl, number, F_GETFD) == FD_CLOEXEC;
  thread.tracee.call(SYS_dup3, fresh, number, closes_on_exec ? O_CLOEXEC : 0);
  return thread.tracee.call(SYS_close, fresh);
}

long Tcp::bind(Thread& thread, TcpSocket& socket, const RawAddress& address) {
  const std::optional<SocketAddress> wanted = SocketAddress::of(address);
  if (socket.state != TcpSocket::State::closed) return -EINVAL;
  if (!wanted || address.family() != socket.family)
    return address.size < socket.local.raw(socket.family).size ? -EINVAL : -EAFNOSUPPORT;
  if (!wanted->is_own(machine_)) return -EADDRNOTAVAIL;

  close_listeners();
  if (wanted->port != 0) forget_closed_sockets();
  if (const long error = make_real(thread, socket)) return error;
  if (const long error = ephemeral_.bind(socket.real, socket.family, *wanted)) return error;
  socket.local = SocketAddress::of(RawAddress::local_of(socket.real)).value_or(*wanted);
  return 0;
}

Outcome Tcp::connect(Thread& thread, const Socket& socket, int number, Descriptor file,
                     const RawAddress& address) {
  using enum TcpSocket::State;
  const bool is_first = socket->state == closed;
  if (is_first) {
    if (const long error = begin_connect(socket, file, address)) return error;
    if (!file.is_blocking()) return -EINPROGRESS;
  }

  if (socket->state == failed) {
    const long error = renew(thread, *socket, number, file);
    if (error != 0) return error;
    return -(socket->error != 0 ? socket->error : ECONNABORTED);
  }
  if (socket->state != connecting)
    return std::exchange(socket->has_unreported_connect, false) ? 0 : -EISCONN;
  if (!file.is_blocking()) return -EALREADY;

  Wait wait = wait_for_file(thread, std::move(file), POLLOUT);
  wait.on_timeout = is_first ? -EINPROGRESS : -EALREADY;
  return wait;
}

long Tcp::begin_connect(const Socket& socket, const Descriptor& file, const RawAddress& address) {
  std::optional<SocketAddress> peer = SocketAddress::of(address);
  if (!peer || address.family() != socket->family) return -EAFNOSUPPORT;
  if (peer->is_any()) peer = peer->on_loopback();

  const std::optional<std::size_t> host = peer->host_in(machine_);
  const bool is_only_ipv6 =
      socket->family == AF_INET6 && socket->real.socket_option(IPPROTO_IPV6, IPV6_V6ONLY) != 0;
  if (!host && !peer->is_loopback() && peer->is_ipv4())
    container_.note_unknown_host(to_string(Endpoint{::inet_ntoa(peer->ipv4()), peer->port}));
  if (!host && !peer->is_loopback()) return -ENETUNREACH;
  if (is_only_ipv6 && peer->is_ipv4()) return -ENETUNREACH;

  const std::uint16_t port = socket->local.port != 0 ? socket->local.port : ephemeral_.next();
  if (socket->local.is_any())
    socket->local =
        host ? SocketAddress(address_of_host(machine_.own_host), 0) : peer->on_loopback();
  socket->local.port = port;
  socket->peer = *peer;
  socket->has_unreported_connect = true;

  const bool is_own = peer->is_own(machine_);
  if (TcpSocket* listener = is_own ? choose_listener(*peer) : nullptr) {
    const Socket accepted = enqueue(*listener, std::move(socket->far_end), *peer, socket->local);
    socket->state = TcpSocket::State::connected;
    socket->own_end = accepted->peer_end =
        std::make_shared<TcpSocket::LocalEnd>(TcpSocket::LocalEnd{socket->resets_on_close});
    socket->peer_end = accepted->own_end =
        std::make_shared<TcpSocket::LocalEnd>(TcpSocket::LocalEnd{accepted->resets_on_close});
    return 0;
  }

  // The node's network may serve a port of localhost on which the program does not listen.
  socket->state = TcpSocket::State::connecting;
  fill(file);
  if (is_own && ports_.contains(peer->port)) {
    socket->fail_connect(ECONNREFUSED);
  } else {
    relay_.spawn(
        [this, socket, to = Endpoint{host ? machine_.hosts[*host] : "localhost", peer->port}] {
          dial(socket, to);
        });
  }
  return 0;
}

void Tcp::dial(const Socket& socket, const Endpoint& peer) {
  const Duration wanted = socket->wanted_timers().user_timeout;
  const Duration timeout =
      wanted > Duration{} ? std::min(wanted, connect_timeout) : connect_timeout;
  const Result<std::unique_ptr<Stream>> stream =
      env_.network.connect(peer, env_.clock.now() + timeout);
  relay_.notify();
  if (socket->state != TcpSocket::State::connecting) return;
  if (!stream) return socket->fail_connect(errno_of_connect(stream.error()));

  // The peer sees the port that the simulated network has chosen.
  const std::optional<SocketAddress> bound = SocketAddress::of(RawAddress::local_of(socket->real));
  if (!bound || bound->port == 0) socket->local.port = (*stream)->local().port;
  socket->state = TcpSocket::State::connected;
  drain(socket->far_end);
  carry(socket, **stream);
}

}  // namespace faultline::sim::process
