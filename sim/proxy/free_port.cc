#include "sim/proxy/free_port.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>
#include <cstring>
#include <random>

namespace faultline::sim::proxy {
namespace {

// Linux assigns ports 32768 and higher to outgoing connections. Such a connection could take a
// node's port while the node is down.
constexpr std::uint16_t lowest_port = 10000;
constexpr std::uint16_t highest_port = 32767;
constexpr int port_attempts = 1000;

/// Returns 0 if the port is free, and otherwise the errno.
int try_port(std::uint16_t port) {
  const int socket = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  address.sin_port = htons(port);
  const int error =
      socket >= 0 && bind(socket, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0
          ? 0
          : errno;
  if (socket >= 0) close(socket);
  return error;
}

/// Keeps other Faultline processes from choosing the port before its node has bound it. Returns
/// false if one of them has chosen it. The claim is an abstract socket, which stays open until this
/// process exits.
bool claim_port(std::uint16_t port) {
  const std::string name = "faultline-port-" + std::to_string(port);
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  name.copy(address.sun_path + 1, name.size());
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + 1 + name.size());

  const int socket = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (bind(socket, reinterpret_cast<sockaddr*>(&address), size) == 0) return true;
  const bool is_claimed = errno == EADDRINUSE;
  if (socket >= 0) close(socket);
  return !is_claimed;
}

}  // namespace

Result<std::uint16_t> FreePorts::next() {
  std::random_device random;
  int error = EADDRINUSE;
  for (int attempt = 0; attempt < port_attempts && error == EADDRINUSE; ++attempt) {
    const std::uint16_t port = std::uniform_int_distribution(lowest_port, highest_port)(random);
    if (!taken_.insert(port).second || !claim_port(port)) continue;
    error = try_port(port);
    if (error == 0) return port;
  }
  return Error(Errc::io_error, std::string("no free port: ") + std::strerror(error));
}

}  // namespace faultline::sim::proxy
