#include "sim/process/sockets.h"

#include <fcntl.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/un.h>

#include <algorithm>
#include <cerrno>

namespace faultline::sim::process {
namespace {

constexpr Duration connect_timeout = 127s;  // as Linux, with its six retries
constexpr int send_buffer_bytes = 100 * 1024;
constexpr std::size_t copied_bytes = 16 * 1024;
constexpr int without_waiting = MSG_DONTWAIT | MSG_NOSIGNAL;

bool is_blocking(const Descriptor& file) { return (::fcntl(file.number(), F_GETFL) & O_NONBLOCK) == 0; }

void set_send_buffer(const Descriptor& file, int bytes) {
  ::setsockopt(file.number(), SOL_SOCKET, SO_SNDBUF, &bytes, sizeof bytes);
}

Answer until_ready(const Thread& thread, Descriptor file, short events) {
  if (thread.is_signalled) return -EINTR;
  Block block;
  block.files.push_back({std::move(file), events});
  return block;
}

// For the calls that take a buffer and the address of its length.
template <class T>
long put_sized(const Tracee& tracee, Address buffer, Address length, const T& value) {
  const std::optional<socklen_t> capacity = tracee.get<socklen_t>(length);
  const bool is_written = capacity && tracee.write(buffer, &value, std::min<std::size_t>(*capacity, sizeof value));
  return is_written && tracee.put(length, socklen_t{sizeof value}) ? 0 : -EFAULT;
}

}  // namespace

bool is_ready(const Descriptor& file, short events) {
  pollfd entry{file.number(), events, 0};
  return TEMP_FAILURE_RETRY(::poll(&entry, 1, 0)) > 0;
}

Answer Sockets::handle(Thread& thread, const Vdso& vdso) {
  const Tracee& tracee = thread.tracee;
  const Tracee::Arguments arguments = tracee.arguments();
  if (tracee.call_number() == SYS_socket) {
    const auto domain = static_cast<int>(arguments[0]);
    if (domain == AF_INET && (arguments[1] & 0xf) == SOCK_STREAM) return open(thread, vdso, arguments[1]).first;
    if (domain == AF_INET || domain == AF_UNIX || domain == AF_NETLINK) return Native{};
    return -EAFNOSUPPORT;
  }
  Descriptor file = thread.process->borrow(arguments[0]);
  struct stat status{};
  if (::fstat(file.number(), &status) != 0 || !S_ISSOCK(status.st_mode)) return Native{};
  const auto found = sockets_.find(status.st_ino);
  if (found == sockets_.end()) return handle_other(thread, std::move(file));
  Socket& socket = found->second;
  switch (tracee.call_number()) {
    case SYS_connect: return connect(thread, socket, std::move(file));
    case SYS_bind:
      if (!tracee.read(arguments[1], &socket.local, sizeof socket.local)) return -EFAULT;
      if (socket.local.sin_port == 0) socket.local.sin_port = htons(next_port_++);
      return 0;
    case SYS_listen: return listen(socket);
    case SYS_accept:
    case SYS_accept4: return accept(thread, vdso, socket, std::move(file));
    case SYS_getsockname: return put_sized(tracee, arguments[1], arguments[2], socket.local);
    case SYS_getpeername:
      return socket.state == Socket::State::connected ? put_sized(tracee, arguments[1], arguments[2], socket.peer) : -ENOTCONN;
    case SYS_getsockopt: return get_option(tracee, socket);
    default: {
      // setsockopt. The simulated network has no use for the options of TCP.
      const auto name = static_cast<int>(arguments[2]);
      if (static_cast<int>(arguments[1]) == SOL_SOCKET && (name == SO_RCVTIMEO || name == SO_SNDTIMEO)) return Native{};
      return 0;
    }
  }
}

// A Unix socket in the file system may belong to a server of the real machine. The program reaches only its own.
Answer Sockets::handle_other(Thread& thread, Descriptor file) {
  const Tracee::Arguments arguments = thread.tracee.arguments();
  const long number = thread.tracee.call_number();
  if ((number == SYS_accept || number == SYS_accept4) && is_blocking(file) && !is_ready(file, POLLIN))
    return until_ready(thread, std::move(file), POLLIN);
  if (number != SYS_bind && number != SYS_connect) return Native{};
  sockaddr_un address{};
  thread.tracee.read(arguments[1], &address, std::min<std::size_t>(static_cast<socklen_t>(arguments[2]), sizeof address - 1));
  if (address.sun_family != AF_UNIX || address.sun_path[0] == 0) return Native{};
  if (number == SYS_bind) bound_paths_.insert(address.sun_path);
  if (bound_paths_.contains(address.sun_path)) return Native{};
  return -ENOENT;
}

// Returns: the program's descriptor or -errno, and the socket if there is one.
std::pair<long, Sockets::Socket*> Sockets::open(Thread& thread, const Vdso& vdso, std::uint64_t flags) {
  std::erase_if(sockets_,
                [](const auto& one) { return one.second.state == Socket::State::fresh && is_ready(one.second.far_end, 0); });
  const Address ends = thread.process->vdso + Vdso::data_offset + offsetof(Vdso::Data, scratch);
  const long made =
      thread.tracee.call(SYS_socketpair, {AF_UNIX, SOCK_STREAM | (flags & (SOCK_NONBLOCK | SOCK_CLOEXEC)), 0, ends});
  if (made < 0) return {made, nullptr};
  const auto [own, far] = vdso.data().scratch;
  Descriptor far_end = thread.process->borrow(static_cast<std::uint64_t>(far));
  thread.tracee.call(SYS_close, {static_cast<std::uint64_t>(far)});
  const Descriptor near_end = thread.process->borrow(static_cast<std::uint64_t>(own));
  struct stat status{};
  if (!far_end || ::fstat(near_end.number(), &status) != 0) return {-ENFILE, nullptr};
  set_send_buffer(near_end, send_buffer_bytes);
  set_send_buffer(far_end, send_buffer_bytes);
  Socket& socket = sockets_[status.st_ino];
  socket.far_end = std::move(far_end);
  socket.local.sin_family = AF_INET;
  return {own, &socket};
}

Answer Sockets::connect(Thread& thread, Socket& socket, Descriptor file) {
  switch (socket.state) {
    case Socket::State::fresh: break;
    case Socket::State::connecting: return is_blocking(file) ? until_ready(thread, std::move(file), POLLOUT) : -EALREADY;
    case Socket::State::connected: return is_blocking(file) ? 0 : -EISCONN;
    case Socket::State::listening: return -EISCONN;
    case Socket::State::failed: return socket.error != 0 ? -std::exchange(socket.error, 0) : -ECONNABORTED;
  }
  if (!thread.tracee.read(thread.tracee.arguments()[1], &socket.peer, sizeof socket.peer)) return -EFAULT;
  const std::uint32_t address = ntohl(socket.peer.sin_addr.s_addr);
  const bool is_loopback = address >> 24 == IN_LOOPBACKNET || address == INADDR_ANY;
  const std::size_t host = host_at(socket.peer.sin_addr);
  if (host >= hosts_.size() && !is_loopback) return -ENETUNREACH;
  socket.local.sin_addr = is_loopback ? in_addr{htonl(INADDR_LOOPBACK)} : address_of_host(own_host_);
  if (socket.local.sin_port == 0) socket.local.sin_port = htons(next_port_++);
  socket.state = Socket::State::connecting;
  const std::vector<char> filling(copied_bytes);
  while (::send(file.number(), filling.data(), filling.size(), without_waiting) > 0) {
  }
  const Endpoint peer{is_loopback ? "localhost" : hosts_[host], ntohs(socket.peer.sin_port)};
  fibers_.spawn("connection", [this, &socket, peer] { dial(socket, peer); });
  return is_blocking(file) ? until_ready(thread, std::move(file), POLLOUT) : -EINPROGRESS;
}

void Sockets::adopt(Descriptor connection, const Endpoint& peer) {
  fibers_.spawn("connection", [this, peer, socket = std::make_shared<Socket>(Socket{std::move(connection)})] {
    if (const Result<std::unique_ptr<Stream>> stream = env_.network.connect(peer, env_.clock.now() + connect_timeout))
      carry(*socket, **stream);
  });
}

void Sockets::dial(Socket& socket, const Endpoint& peer) {
  const Result<std::unique_ptr<Stream>> stream = env_.network.connect(peer, env_.clock.now() + connect_timeout);
  changed_.notify_all();
  if (!stream) {
    const Errc code = stream.error().code;
    socket.state = Socket::State::failed;
    socket.error = code == Errc::timed_out ? ETIMEDOUT : code == Errc::unreachable ? EHOSTUNREACH : ECONNREFUSED;
    socket.far_end = {};
    return;
  }
  std::vector<char> filling(copied_bytes);
  while (::recv(socket.far_end.number(), filling.data(), filling.size(), without_waiting) > 0) {
  }
  carry(socket, **stream);
}

Answer Sockets::listen(Socket& socket) {
  if (socket.state != Socket::State::fresh) return socket.state == Socket::State::listening ? 0 : -EINVAL;
  if (socket.local.sin_port == 0) socket.local.sin_port = htons(next_port_++);
  Result<std::unique_ptr<Listener>> bound = env_.network.listen({"0.0.0.0", ntohs(socket.local.sin_port)});
  if (!bound) return -EADDRINUSE;
  socket.state = Socket::State::listening;
  fibers_.spawn("listener", [this, &socket, listener = *std::move(bound)] {
    TaskGroup acceptor(env_.tasks);
    acceptor.spawn("acceptor", [&] {
      while (Result<std::unique_ptr<Stream>> stream = listener->accept(no_deadline)) {
        if (::send(socket.far_end.number(), ".", 1, without_waiting) == 1) socket.backlog.push_back(*std::move(stream));
        changed_.notify_all();
      }
    });
    (void)await(socket, 0);  // the program closes it
    listener->close();
    socket.backlog.clear();
    socket.far_end = {};
  });
  return 0;
}

Answer Sockets::accept(Thread& thread, const Vdso& vdso, Socket& listener, Descriptor file) {
  if (listener.state != Socket::State::listening) return -EINVAL;
  if (listener.backlog.empty()) return is_blocking(file) ? until_ready(thread, std::move(file), POLLIN) : -EAGAIN;
  const Tracee::Arguments arguments = thread.tracee.arguments();
  const auto [number, socket] = open(thread, vdso, thread.tracee.call_number() == SYS_accept4 ? arguments[3] : 0);
  if (socket == nullptr) return number;
  char byte = 0;
  ::recv(file.number(), &byte, 1, without_waiting);
  std::unique_ptr<Stream> stream = std::move(listener.backlog.front());
  listener.backlog.pop_front();
  socket->state = Socket::State::connected;
  socket->local = address_of(stream->local());
  socket->peer = address_of(stream->peer());
  if (arguments[1] != 0) put_sized(thread.tracee, arguments[1], arguments[2], socket->peer);
  fibers_.spawn("connection", [this, socket = socket, stream = std::move(stream)] { carry(*socket, *stream); });
  return number;
}

Answer Sockets::get_option(const Tracee& tracee, Socket& socket) {
  const Tracee::Arguments arguments = tracee.arguments();
  int value = 0;
  if (static_cast<int>(arguments[1]) == SOL_SOCKET) {
    switch (static_cast<int>(arguments[2])) {
      case SO_ERROR: value = std::exchange(socket.error, 0); break;
      case SO_DOMAIN: value = AF_INET; break;
      case SO_PROTOCOL: value = IPPROTO_TCP; break;
      case SO_ACCEPTCONN: value = socket.state == Socket::State::listening ? 1 : 0; break;
      default: return Native{};
    }
  }
  return put_sized(tracee, arguments[3], arguments[4], value);
}

sockaddr_in Sockets::address_of(const Endpoint& endpoint) const {
  const auto place = static_cast<std::size_t>(std::ranges::find(hosts_, endpoint.host) - hosts_.begin());
  const in_addr address = place < hosts_.size() ? address_of_host(place) : in_addr{htonl(INADDR_LOOPBACK)};
  return {.sin_family = AF_INET, .sin_port = htons(endpoint.port), .sin_addr = address, .sin_zero = {}};
}

int Sockets::take_error(const Descriptor& file, ino_t inode) {
  const auto socket = sockets_.find(inode);
  int unread = 0;
  if (socket == sockets_.end() || socket->second.error == 0 || ::ioctl(file.number(), FIONREAD, &unread) != 0) return 0;
  return unread == 0 ? std::exchange(socket->second.error, 0) : 0;
}

// It lasts until the program has closed its end, or the connection has broken.
void Sockets::carry(Socket& socket, Stream& stream) {
  socket.state = Socket::State::connected;
  const auto check = [&](const Result<>& copied) {
    if (!copied && copied.error() != Errc::cancelled) {
      socket.error = ECONNRESET;
      ::shutdown(socket.far_end.number(), SHUT_RDWR);
    }
    changed_.notify_all();
  };
  {
    TaskGroup inwards(env_.tasks);
    inwards.spawn("inwards", [&] { check(copy_inwards(socket, stream)); });
    check(copy_outwards(socket, stream));
    (void)await(socket, 0);
  }
  socket.far_end = {};
}

Result<> Sockets::copy_inwards(Socket& socket, Stream& stream) {
  std::vector<std::uint8_t> buffer(copied_bytes);
  while (const std::size_t count = TRY(stream.read_some(buffer, no_deadline))) {
    for (Bytes rest(buffer.data(), count); !rest.empty();) {
      const ssize_t sent = ::send(socket.far_end.number(), rest.data(), rest.size(), without_waiting);
      if (sent < 0 && errno != EAGAIN) return {};  // the program reads no more
      if (sent < 0) TRY(await(socket, POLLOUT));
      if (sent > 0) rest = rest.subspan(static_cast<std::size_t>(sent));
      changed_.notify_all();
    }
  }
  ::shutdown(socket.far_end.number(), SHUT_WR);
  return {};
}

Result<> Sockets::copy_outwards(Socket& socket, Stream& stream) {
  std::vector<std::uint8_t> buffer(copied_bytes);
  for (;;) {
    const ssize_t count = ::recv(socket.far_end.number(), buffer.data(), buffer.size(), without_waiting);
    if (count == 0 || (count < 0 && errno != EAGAIN)) return stream.shutdown_write();
    if (count < 0) TRY(await(socket, POLLIN));
    if (count < 0) continue;
    changed_.notify_all();  // the program may wait for space
    TRY(write_all(stream, Bytes(buffer.data(), static_cast<std::size_t>(count)), no_deadline));
  }
}

// With no `events` it waits until both directions have ended.
Result<> Sockets::await(const Socket& socket, short events) {
  if (is_ready(socket.far_end, events)) return {};
  const auto wait = std::make_shared<Wait>();
  wait->file = {socket.far_end.number(), events, 0};
  waits_.push_back(wait);
  Result<> woken = wait->ready.wait();
  std::erase(waits_, wait);
  return woken;
}

void Sockets::add_waits(std::vector<pollfd>& files) const {
  for (const std::shared_ptr<Wait>& wait : waits_) files.push_back(wait->file);
}

void Sockets::wake(std::span<const pollfd> files) {
  for (std::size_t i = 0; i < files.size(); ++i) {
    if (files[i].revents != 0) waits_[i]->ready.set();
  }
  std::erase_if(waits_, [](const std::shared_ptr<Wait>& wait) { return wait->ready.is_set(); });
}

}  // namespace faultline::sim::process
