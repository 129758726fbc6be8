#include "harness/real/readiness.h"

#include <fmt/core.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <string_view>
#include <system_error>

namespace faultline::harness {
namespace {

/// A `socket_name` that begins with '@' is in the abstract namespace. Returns: 0, or an errno.
int send_notification(std::string_view socket_name, std::string_view message) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (socket_name.size() >= sizeof address.sun_path) return ENAMETOOLONG;
  socket_name.copy(address.sun_path, socket_name.size());
  if (socket_name.starts_with('@')) address.sun_path[0] = '\0';
  const auto address_bytes =
      static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + socket_name.size());

  const int sender = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (sender < 0) return errno;
  const bool sent = ::sendto(sender, message.data(), message.size(), 0,
                             reinterpret_cast<sockaddr*>(&address), address_bytes) >= 0;
  const int failure = sent ? 0 : errno;
  ::close(sender);
  return failure;
}

}  // namespace

void notify_ready() {
  const char* socket_name = std::getenv("NOTIFY_SOCKET");
  if (socket_name == nullptr || *socket_name == '\0') return;
  if (const int failure = send_notification(socket_name, "READY=1"); failure != 0) {
    fmt::print(stderr, "faultline: cannot notify the service manager at {}: {}\n", socket_name,
               std::generic_category().message(failure));
  }
}

}  // namespace faultline::harness
