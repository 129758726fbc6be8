#include "sim/process/network/socket_calls.h"

#include <algorithm>

namespace faultline::sim::process {

Wait wait_for_file(const Thread& thread, Descriptor file, short events) {
  timeval given{};
  socklen_t size = sizeof given;
  ::getsockopt(file.number(), SOL_SOCKET, events == POLLIN ? SO_RCVTIMEO : SO_SNDTIMEO, &given,
               &size);
  const Duration timeout = duration_of(given).value_or(Duration{});

  Wait wait{.on_timeout = -EAGAIN, .on_signal = restart_if_asked};
  wait.files.push_back({std::move(file), events});
  if (timeout > Duration{}) {
    wait.deadline = deadline_after(thread, timeout);
    wait.on_signal = -EINTR;
  }
  return wait;
}

long put_sized(const Tracee& tracee, Address buffer, Address length, std::string_view bytes) {
  const std::optional<int> capacity = tracee.get<int>(length);
  if (!capacity) return -EFAULT;
  if (*capacity < 0) return -EINVAL;

  const bool is_written = tracee.write(buffer, bytes.data(),
                                       std::min(static_cast<std::size_t>(*capacity), bytes.size()));
  return is_written && tracee.put(length, static_cast<socklen_t>(bytes.size())) ? 0 : -EFAULT;
}

long EphemeralPorts::bind(const Descriptor& socket, int family, SocketAddress address) {
  const bool chooses = address.port == 0;
  for (int tries = lowest; tries <= highest; ++tries) {
    if (chooses) address.port = next();
    RawAddress raw = address.raw(family);
    if (::bind(socket.number(), raw.data(), raw.size) == 0) return 0;
    if (!chooses || errno != EADDRINUSE) break;
  }
  return -errno;
}

}  // namespace faultline::sim::process
