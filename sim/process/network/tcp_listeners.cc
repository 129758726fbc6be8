// Implements listening TCP sockets, and routes each connection to the right listener.
#include <fcntl.h>

#include <algorithm>
#include <cstring>

#include "sim/process/network/tcp.h"

namespace faultline::sim::process {
namespace {

// This is Linux's limit (somaxconn). The backlog that the program requests is ignored.
constexpr std::size_t backlog_max = 4096;

/// A message of one byte with one descriptor (unix(7), SCM_RIGHTS).
struct DescriptorMessage {
  /// `address` is the location that the message will have when it is used.
  void point_to(Address address) {
    const auto at = [&](std::size_t offset) { return reinterpret_cast<void*>(address + offset); };
    data = {at(offsetof(DescriptorMessage, byte)), 1};
    header.msg_iov = static_cast<iovec*>(at(offsetof(DescriptorMessage, data)));
    header.msg_iovlen = 1;
    header.msg_control = at(offsetof(DescriptorMessage, control));
    header.msg_controllen = sizeof control;
  }

  msghdr header{};
  iovec data{};
  struct {
    std::size_t length = CMSG_LEN(sizeof(int));
    int level = SOL_SOCKET;
    int type = SCM_RIGHTS;
    int file = -1;
  } control;
  char byte = 0;
};

// Sends `file` through a socket pair. The program holds the other end as `receiver`. Returns the
// file's descriptor number in the program, or -errno.
long pass_descriptor(Thread& thread, const Descriptor& file, const Descriptor& sender, int receiver,
                     bool closes_on_exec) {
  DescriptorMessage message;
  message.point_to(reinterpret_cast<Address>(&message));
  message.control.file = file.number();
  if (::sendmsg(sender.number(), &message.header, without_waiting) != 1) return -ENFILE;

  const Address remote = thread.process->scratch();
  message.point_to(remote);
  message.control.file = -1;
  thread.tracee.put(remote, message);
  thread.tracee.call(SYS_recvmsg, receiver, remote,
                     MSG_DONTWAIT | (closes_on_exec ? MSG_CMSG_CLOEXEC : 0));
  const int number = thread.tracee.get<DescriptorMessage>(remote).value_or(message).control.file;
  return number >= 0 ? number : -EMFILE;
}

}  // namespace

bool TcpSocket::accepts(const SocketAddress& destination) const {
  if (!local.is_any()) return local.has_same_host(destination);
  if (local.is_ipv4()) return destination.is_ipv4();
  return !destination.is_ipv4() || real.socket_option(IPPROTO_IPV6, IPV6_V6ONLY) == 0;
}

long Tcp::listen(Thread& thread, const Socket& socket, const Descriptor& file) {
  if (socket->state != TcpSocket::State::closed)
    return socket->state == TcpSocket::State::listening ? 0 : -EINVAL;
  if (socket->local.port == 0) {
    if (const long error = bind(thread, *socket, socket->local.raw(socket->family))) return error;
  }
  close_listeners();
  if (::listen(socket->real.number(), 1) != 0) return -errno;

  socket->state = TcpSocket::State::listening;
  fill(file);
  ports_[socket->local.port].listeners.push_back(socket);
  open_port(socket->local.port);
  relay_.spawn([this, socket] {
    if (relay_.await(socket->far_end, 0)) close_listeners();
  });
  return 0;
}

// Ends the listeners that the program has closed or shut down.
void Tcp::close_listeners() {
  for (auto& [number, port] : ports_) {
    for (const Socket& listener : port.listeners) {
      if (!listener->far_end.is_ready(0)) continue;
      for (const TcpSocket::Pending& pending : listener->backlog)
        find(pending.file.status())->reset_on_close(true);
      listener->state = TcpSocket::State::failed;
      listener->real = {};
      listener->backlog.clear();
      relay_.notify();
    }
    const auto has_ended = [](const Socket& listener) {
      return listener->state != TcpSocket::State::listening;
    };
    if (std::erase_if(port.listeners, has_ended) > 0) open_port(number);
  }
  std::erase_if(ports_, [](const auto& entry) { return entry.second.listeners.empty(); });
}

// Opens, replaces or closes the port's simulated listener. Other hosts can reach the port only if
// one of its sockets accepts connections to the node's own address.
void Tcp::open_port(std::uint16_t number) {
  Port& port = ports_.at(number);
  const SocketAddress own(address_of_host(machine_.own_host), number);
  const bool is_public = std::ranges::any_of(
      port.listeners, [&](const Socket& listener) { return listener->accepts(own); });
  const std::string host = is_public ? "0.0.0.0" : "localhost";
  if (port.simulated && port.simulated->local().host == host && !port.listeners.empty()) return;

  if (port.simulated) std::exchange(port.simulated, nullptr)->close();
  if (port.listeners.empty()) return;
  Result<std::unique_ptr<Listener>> bound = env_.network.listen({host, number});
  if (!bound) return;

  port.simulated = *std::move(bound);
  relay_.spawn([this, simulated = port.simulated] {
    while (Result<std::unique_ptr<Stream>> stream = simulated->accept(no_deadline))
      take_stream(*std::move(stream));
  });
}

// A listener on the exact address takes precedence over a wildcard listener. Listeners with
// SO_REUSEPORT take turns.
TcpSocket* Tcp::choose_listener(const SocketAddress& destination) {
  close_listeners();
  const auto port = ports_.find(destination.port);
  if (port == ports_.end()) return nullptr;

  for (const bool is_wildcard : {false, true}) {
    std::vector<TcpSocket*> fitting;
    for (const Socket& listener : port->second.listeners) {
      const bool has_space = listener->backlog.size() < backlog_max;
      if (listener->local.is_any() == is_wildcard && listener->accepts(destination) && has_space)
        fitting.push_back(listener.get());
    }
    if (!fitting.empty()) return fitting[port->second.connections++ % fitting.size()];
  }
  return nullptr;
}

void Tcp::take_stream(std::unique_ptr<Stream> stream) {
  SocketAddress destination(address_of_host(machine_.own_host), stream->local().port);
  if (stream->local().host == "localhost") destination = destination.on_loopback();
  TcpSocket* listener = choose_listener(destination);
  int ends[2];
  if (listener == nullptr || ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
    return stream->reset();

  const Socket socket = enqueue(*listener, Descriptor(ends[0]), destination,
                                SocketAddress::of(stream->peer(), machine_));
  socket->far_end = Descriptor(ends[1]);
  set_send_buffer(socket->far_end);
  relay_.spawn([this, socket, stream = std::move(stream)] { carry(socket, *stream); });
  relay_.notify();
}

Result<Descriptor> Tcp::connect_from_outside(std::uint16_t port) {
  const SocketAddress destination = SocketAddress(address_of_host(0), port).on_loopback();
  TcpSocket* listener = choose_listener(destination);
  int ends[2];
  if (listener == nullptr || ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
    return Error(Errc::connection_refused, "The program has refused the connection.");

  SocketAddress peer = destination;
  peer.port = ephemeral_.next();
  enqueue(*listener, Descriptor(ends[0]), destination, peer);
  return Descriptor(ends[1]);
}

Tcp::Socket Tcp::enqueue(TcpSocket& listener, Descriptor file, const SocketAddress& local,
                         const SocketAddress& peer) {
  Socket socket = add_socket(file, listener.family);
  socket->state = TcpSocket::State::connected;
  socket->local = local;
  socket->peer = peer;
  socket->options = listener.options;
  socket->resets_on_close = listener.resets_on_close;

  listener.backlog.push_back({std::move(file), peer});
  ::send(listener.far_end.number(), ".", 1, without_waiting);
  return socket;
}

Outcome Tcp::accept(Thread& thread, TcpSocket& listener, int number, Descriptor file, Address peer,
                    Address peer_size, int flags) {
  if (listener.state != TcpSocket::State::listening ||
      (flags & ~(SOCK_NONBLOCK | SOCK_CLOEXEC)) != 0)
    return -EINVAL;
  if (listener.backlog.empty())
    return file.is_blocking() ? Outcome(wait_for_file(thread, std::move(file), POLLIN)) : -EAGAIN;

  const TcpSocket::Pending& next = listener.backlog.front();
  ::fcntl(next.file.number(), F_SETFL, flags & SOCK_NONBLOCK);
  drain(file);
  const long accepted =
      pass_descriptor(thread, next.file, listener.far_end, number, (flags & SOCK_CLOEXEC) != 0);
  if (accepted >= 0) {
    if (peer != 0)
      put_sized(thread.tracee, peer, peer_size, next.peer.raw(listener.family).bytes());
    listener.backlog.pop_front();
  }

  if (!listener.backlog.empty()) ::send(listener.far_end.number(), ".", 1, without_waiting);
  return accepted;
}

}  // namespace faultline::sim::process
