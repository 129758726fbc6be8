#include "sim/process/network/sockets.h"

#include <sys/un.h>

#include <algorithm>

#include "sim/process/files/paths.h"

namespace faultline::sim::process {

std::pair<Descriptor, Tcp::Socket> Sockets::look_up(const Thread& thread, int number) {
  scheduler_.step();
  Descriptor file = thread.process->borrow(number);
  Tcp::Socket socket = tcp_.find(file.status());
  return {std::move(file), std::move(socket)};
}

// Returns whether `address` is a Unix socket of the real machine. The traced thread resolves the
// path itself, so that every form of the path leads to the file that the kernel would use.
bool Sockets::names_host_socket(Thread& thread, const RawAddress& address) const {
  constexpr std::size_t path_begin = offsetof(sockaddr_un, sun_path);
  if (address.family() != AF_UNIX || address.size <= path_begin) return false;
  const std::string path(address.bytes().substr(path_begin));

  thread.tracee.write(thread.process->scratch(), path.c_str(), path.size() + 1);
  const long number = thread.tracee.call(SYS_openat, AT_FDCWD, thread.process->scratch(), O_PATH);
  if (number < 0) return number == -EMFILE;

  const Descriptor file = thread.process->borrow(number);
  thread.tracee.call(SYS_close, number);
  return leads_to_host(file, file.status());
}

bool Sockets::uses_network(const Thread& thread) const {
  constexpr long calls[] = {SYS_bind,   SYS_listen,  SYS_connect,
                            SYS_sendto, SYS_sendmsg, SYS_sendmmsg};
  if (std::ranges::count(calls, thread.tracee.call_number()) == 0) return false;
  const Descriptor file = thread.process->borrow(static_cast<int>(thread.tracee.arguments()[0]));
  return is_tcp(file.status()) || Udp::is_udp(file);
}

Outcome Sockets::socket(Thread& thread, int family, int type, int protocol) {
  scheduler_.step();
  if (family == AF_UNIX || family == AF_NETLINK) return Native{};
  if (family != AF_INET && (family != AF_INET6 || !Container::has_ipv6())) return -EAFNOSUPPORT;

  const int flags = type & (SOCK_NONBLOCK | SOCK_CLOEXEC);
  switch (type & ~flags) {
    case SOCK_STREAM:
      return protocol == 0 || protocol == IPPROTO_TCP ? tcp_.open(thread, family, flags)
                                                      : -EPROTONOSUPPORT;
    case SOCK_DGRAM:
      return protocol == 0 || protocol == IPPROTO_UDP ? Outcome(Native{}) : -EPROTONOSUPPORT;
    case SOCK_RAW: return -EPERM;
    default: return -ESOCKTNOSUPPORT;
  }
}

Outcome Sockets::bind(Thread& thread, int number, Address address, socklen_t size) {
  const auto [file, tcp] = look_up(thread, number);
  const std::optional<RawAddress> local = RawAddress::read(thread.tracee, {address, size});
  if (!local) return Native{};
  if (tcp) return tcp_.bind(thread, *tcp, *local);
  if (local->family() == AF_UNIX)
    container_.note_change(path_at(thread, AT_FDCWD, address + offsetof(sockaddr_un, sun_path)));
  return Udp::is_udp(file) ? udp_.bind(file, *local) : Native{};
}

Outcome Sockets::listen(Thread& thread, int number) {
  const auto [file, tcp] = look_up(thread, number);
  return tcp ? Outcome(tcp_.listen(thread, tcp, file)) : Native{};
}

Outcome Sockets::connect(Thread& thread, int number, Address address, socklen_t size) {
  auto [file, tcp] = look_up(thread, number);
  const std::optional<RawAddress> peer = RawAddress::read(thread.tracee, {address, size});
  if (!peer) return Native{};
  if (tcp) return tcp_.connect(thread, tcp, number, std::move(file), *peer);
  if (Udp::is_udp(file) && peer->family() != AF_UNSPEC) udp_.ensure_port(file);
  if (peer->family() != AF_UNIX) return Native{};
  if (names_host_socket(thread, *peer)) return -ECONNREFUSED;

  // The call waits while the listener's queue is full.
  const std::optional<long> result = thread.tracee.try_without_blocking();
  return result ? Outcome(*result) : Wait{.until = Wait::Until::others_ran};
}

Outcome Sockets::accept4(Thread& thread, int number, Address peer, Address size, int flags) {
  auto [file, tcp] = look_up(thread, number);
  if (file.is_ready(POLLIN)) scheduler_.cost().on_work();
  if (tcp) return tcp_.accept(thread, *tcp, number, std::move(file), peer, size, flags);

  const std::optional<long> result = thread.tracee.try_without_blocking();
  return result ? Outcome(*result) : wait_for_file(thread, std::move(file), POLLIN);
}

Outcome Sockets::shutdown(Thread& thread, int number, int how) {
  const auto [file, tcp] = look_up(thread, number);
  return tcp ? tcp_.shutdown(*tcp, file, how) : Native{};
}

Outcome Sockets::getsockname(Thread& thread, int number, Address address, Address size) {
  const Tcp::Socket tcp = look_up(thread, number).second;
  return tcp ? Outcome(put_sized(thread.tracee, address, size, tcp->local.raw(tcp->family).bytes()))
             : Native{};
}

Outcome Sockets::getpeername(Thread& thread, int number, Address address, Address size) {
  const Tcp::Socket tcp = look_up(thread, number).second;
  if (!tcp) return Native{};
  if (tcp->state != TcpSocket::State::connected || tcp->is_over()) return -ENOTCONN;
  return put_sized(thread.tracee, address, size, tcp->peer.raw(tcp->family).bytes());
}

Outcome Sockets::getsockopt(Thread& thread, int number, int level, int name, Address value,
                            Address size) {
  const auto [file, tcp] = look_up(thread, number);
  return tcp ? Tcp::get_option(thread, *tcp, file, level, name, value, size) : Native{};
}

Outcome Sockets::setsockopt(Thread& thread, int number, int level, int name, Address value,
                            socklen_t size) {
  const Tcp::Socket tcp = look_up(thread, number).second;
  return tcp ? Tcp::set_option(thread, *tcp, level, name, {value, size}) : Native{};
}

std::optional<long> Sockets::before_receive(const Thread& thread, const Descriptor& file,
                                            const struct stat& status, const Message& message) {
  const Tcp::Socket tcp = tcp_.find(status);
  return tcp ? Tcp::before_receive(thread, *tcp, file, message) : std::nullopt;
}

std::optional<Outcome> Sockets::before_send(Thread& thread, const Descriptor& file,
                                            const struct stat& status, const Message& message) {
  if (const Tcp::Socket tcp = tcp_.find(status))
    return Tcp::before_send(thread, *tcp, file, message);
  if (Udp::is_udp(file)) return udp_.before_send(thread, file, message);

  const std::optional<RawAddress> peer =
      message.has_peer() ? RawAddress::read(thread.tracee, message.peer) : std::nullopt;
  if (peer && names_host_socket(thread, *peer)) return -ECONNREFUSED;
  return std::nullopt;
}

}  // namespace faultline::sim::process
