#include "harness/real/readiness.h"

#include <fmt/core.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <optional>
#include <random>
#include <string_view>
#include <system_error>

#include "base/text.h"

namespace faultline::harness {
namespace {

constexpr std::string_view ready_assignment = "READY=1";
// The name is abstract, because a path may be too long for a socket, and would outlive a kill.
constexpr std::string_view readiness_name_prefix = "@faultline/ready/";

struct NotifyAddress {
  sockaddr_un address{};
  socklen_t bytes = 0;

  const sockaddr* get() const { return reinterpret_cast<const sockaddr*>(&address); }
};

/// A name that begins with '@' is in the abstract namespace. Returns nothing if it is too long.
std::optional<NotifyAddress> notify_address(std::string_view socket_name) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (socket_name.size() >= sizeof address.sun_path) return std::nullopt;
  socket_name.copy(address.sun_path, socket_name.size());
  if (socket_name.starts_with('@')) address.sun_path[0] = '\0';
  return NotifyAddress{
      address, static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + socket_name.size())};
}

/// Returns: 0, or an errno.
int send_notification(std::string_view socket_name, std::string_view message) {
  const std::optional<NotifyAddress> to = notify_address(socket_name);
  if (!to) return ENAMETOOLONG;
  const sim::process::Descriptor sender(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  if (!sender) return errno;
  const ssize_t sent =
      ::sendto(sender.number(), message.data(), message.size(), 0, to->get(), to->bytes);
  return sent < 0 ? errno : 0;
}

// An abstract socket has no permissions, so any user can send to it.
bool is_from_trusted_user(const msghdr& message) {
  const cmsghdr* const header = CMSG_FIRSTHDR(&message);
  if (header == nullptr || header->cmsg_type != SCM_CREDENTIALS) return false;
  ucred sender{};
  std::memcpy(&sender, CMSG_DATA(header), sizeof sender);
  return sender.uid == ::getuid() || sender.uid == 0;
}

}  // namespace

void notify_ready() {
  const char* variable = std::getenv("NOTIFY_SOCKET");
  if (variable == nullptr || *variable == '\0') return;
  const std::string_view socket_name = variable;
  const int failure = send_notification(socket_name, ready_assignment);
  // A node outlives `faultline cluster`, which does not wait for one that is cut off.
  const bool has_starter_left =
      failure == ECONNREFUSED && socket_name.starts_with(readiness_name_prefix);
  if (failure == 0 || has_starter_left) return;
  fmt::print(stderr, "faultline: cannot notify the service manager at {}: {}\n", socket_name,
             std::generic_category().message(failure));
}

Result<ReadinessListener> ReadinessListener::open() {
  // The name is random, so that a late message does not reach a later listener.
  std::random_device random;
  std::string name = fmt::format("{}{:08x}{:08x}", readiness_name_prefix, random(), random());
  const NotifyAddress at = notify_address(name).value();

  sim::process::Descriptor socket(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  const int on = 1;
  if (!socket || ::setsockopt(socket.number(), SOL_SOCKET, SO_PASSCRED, &on, sizeof on) != 0 ||
      ::bind(socket.number(), at.get(), at.bytes) != 0)
    return Error(Errc::resource_exhausted, "no socket could be opened to wait for a server: " +
                                               std::generic_category().message(errno));
  return ReadinessListener(std::move(name), std::move(socket));
}

bool ReadinessListener::has_heard_ready() {
  for (char text[4096];;) {
    iovec content{text, sizeof text};
    alignas(cmsghdr) char credentials[CMSG_SPACE(sizeof(ucred))];
    msghdr message{};
    message.msg_iov = &content;
    message.msg_iovlen = 1;
    message.msg_control = credentials;
    message.msg_controllen = sizeof credentials;
    const ssize_t count = ::recvmsg(socket_.number(), &message, 0);
    if (count < 0) return has_heard_ready_;

    const std::string_view assignments(text, static_cast<std::size_t>(count));
    if (is_from_trusted_user(message) &&
        std::ranges::count(list_items(assignments, "\n"), ready_assignment) > 0)
      has_heard_ready_ = true;
  }
}

}  // namespace faultline::harness
