#include "sim/process/network/loopback.h"

#include <arpa/inet.h>
#include <netinet/tcp.h>

#include <cerrno>
#include <cstring>

namespace faultline::sim::process {
namespace {

sockaddr_in loopback_address(const Endpoint& endpoint) {
  sockaddr_in address{.sin_family = AF_INET,
                      .sin_port = htons(endpoint.port),
                      .sin_addr = {htonl(INADDR_LOOPBACK)},
                      .sin_zero = {}};
  ::inet_pton(AF_INET, endpoint.host.c_str(), &address.sin_addr);
  return address;
}

Descriptor loopback_socket() {
  Descriptor socket(::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  constexpr int on = 1;
  ::setsockopt(socket.number(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  ::setsockopt(socket.number(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  return socket;
}

}  // namespace

Result<Descriptor> listen_on_loopback(const Endpoint& endpoint) {
  const sockaddr_in address = loopback_address(endpoint);
  Descriptor listener = loopback_socket();
  if (::bind(listener.number(), reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0 &&
      ::listen(listener.number(), SOMAXCONN) == 0)
    return listener;
  const std::string reason = std::strerror(errno);
  return Error(Errc::address_in_use, "cannot listen on " + to_string(endpoint) + ": " + reason);
}

Descriptor connect_on_loopback(const Endpoint& endpoint) {
  const sockaddr_in address = loopback_address(endpoint);
  Descriptor socket = loopback_socket();
  if (::connect(socket.number(), reinterpret_cast<const sockaddr*>(&address), sizeof address) !=
          0 &&
      errno != EINPROGRESS)
    return {};
  return socket;
}

}  // namespace faultline::sim::process
