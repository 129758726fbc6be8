// The calls on a socket that never block, for the reactor's thread and for those of transfers.
#pragma once

#include <sys/socket.h>
#include <sys/uio.h>

#include <cerrno>
#include <cstddef>
#include <cstdint>

#include "runtime/network.h"

namespace faultline {

/// These return what recv() and sendmsg() do, but never EINTR.
inline ssize_t receive_now(int descriptor, MutableBytes buffer) {
  for (;;) {
    const ssize_t count = recv(descriptor, buffer.data(), buffer.size(), MSG_DONTWAIT);
    if (count >= 0 || errno != EINTR) return count;
  }
}
inline ssize_t send_now(int descriptor, const msghdr& message) {
  for (;;) {
    const ssize_t count = sendmsg(descriptor, &message, MSG_DONTWAIT | MSG_NOSIGNAL);
    if (count >= 0 || errno != EINTR) return count;
  }
}

/// What one transfer sees of its socket. It remembers a failure, because the kernel reports a reset
/// only once.
class DirectSocket final : public SocketCalls {
 public:
  explicit DirectSocket(int descriptor) : descriptor_(descriptor) {}

  std::size_t receive(MutableBytes buffer) override {
    return moved(receive_now(descriptor_, buffer));
  }
  std::size_t send(Bytes bytes) override {
    iovec vector{const_cast<std::uint8_t*>(bytes.data()), bytes.size()};
    msghdr message{};
    message.msg_iov = &vector;
    message.msg_iovlen = 1;
    return moved(send_now(descriptor_, message));
  }

  bool has_failed() const { return has_failed_; }

 private:
  std::size_t moved(ssize_t count) {
    if (count >= 0) return static_cast<std::size_t>(count);
    if (errno != EAGAIN) has_failed_ = true;
    return 0;
  }

  const int descriptor_;
  bool has_failed_ = false;
};

}  // namespace faultline
