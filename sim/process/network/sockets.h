// Sockets: the socket calls. The class delegates TCP and UDP calls, and keeps Unix sockets from
// reaching the real machine.
#pragma once

#include "sim/process/network/tcp.h"
#include "sim/process/network/udp.h"

namespace faultline::sim::process {

class Sockets {
 public:
  Sockets(Env& env, Scheduler& scheduler, Container& container, Relay& relay)
      : scheduler_(scheduler),
        container_(container),
        tcp_(env, container, relay),
        udp_(env, container, relay) {}

  Outcome socket(Thread& thread, int family, int type, int protocol);
  Outcome bind(Thread& thread, int number, Address address, socklen_t size);
  Outcome listen(Thread& thread, int number);
  Outcome connect(Thread& thread, int number, Address address, socklen_t size);
  Outcome accept(Thread& thread, int number, Address peer, Address size) {
    return accept4(thread, number, peer, size, 0);
  }
  Outcome accept4(Thread& thread, int number, Address peer, Address size, int flags);
  Outcome shutdown(Thread& thread, int number, int how);
  Outcome getsockname(Thread& thread, int number, Address address, Address size);
  Outcome getpeername(Thread& thread, int number, Address address, Address size);
  Outcome getsockopt(Thread& thread, int number, int level, int name, Address value, Address size);
  Outcome setsockopt(Thread& thread, int number, int level, int name, Address value,
                     socklen_t size);

  bool listens(std::uint16_t port) const { return tcp_.listens(port); }
  Result<Descriptor> connect_from_outside(std::uint16_t port) {
    return tcp_.connect_from_outside(port);
  }

  /// Returns whether the thread's call gives a TCP or UDP socket an address, or sends a datagram.
  bool uses_network(const Thread& thread) const;
  Tcp& tcp() { return tcp_; }

  bool is_tcp(const struct stat& status) const { return tcp_.find(status) != nullptr; }
  /// These two functions return nothing if the kernel should make the transfer. With MSG_DONTWAIT,
  /// a returned Outcome is always a plain result.
  std::optional<long> before_receive(const Thread& thread, const Descriptor& file,
                                     const struct stat& status, const Message& message);
  std::optional<Outcome> before_send(Thread& thread, const Descriptor& file,
                                     const struct stat& status, const Message& message);

 private:
  /// Charges one step for the call. Returns: the program's end of the socket, and its Tcp::Socket,
  /// which is nullptr for other kinds of socket.
  std::pair<Descriptor, Tcp::Socket> look_up(const Thread& thread, int number);
  bool names_host_socket(Thread& thread, const RawAddress& address) const;

  Scheduler& scheduler_;
  Container& container_;
  Tcp tcp_;
  Udp udp_;
};

}  // namespace faultline::sim::process
