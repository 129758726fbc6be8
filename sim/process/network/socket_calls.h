// Definitions that the handlers for all kinds of socket share.
#pragma once

#include "sim/process/network/socket_address.h"
#include "sim/process/scheduler.h"

namespace faultline::sim::process {

/// The arguments of one read or write.
struct Message {
  std::vector<Region> regions;
  int flags = 0;  // MSG_*
  Region peer{};  // The memory of the peer's struct sockaddr.

  bool has_peer() const { return peer.address != 0 && peer.size > 0; }
};

/// Returns the Wait of a call that blocks on one file. If the file is a socket with a timeout, the
/// call is not restarted after a signal (signal(7)).
Wait wait_for_file(const Thread& thread, Descriptor file, short events);

/// Stores the output of a call that takes a buffer and the address of its length. Returns: 0 or
/// -errno.
long put_sized(const Tracee& tracee, Address buffer, Address length, std::string_view bytes);

/// Hands out free ports in order, because the kernel would choose them at random.
class EphemeralPorts {
 public:
  std::uint16_t next() {
    return last_ = last_ == highest ? lowest : static_cast<std::uint16_t>(last_ + 1);
  }
  /// Binds a socket of the kernel, to a free port if `address` has none. Returns: 0 or -errno.
  long bind(const Descriptor& socket, int family, SocketAddress address);

 private:
  static constexpr std::uint16_t lowest = 40000;
  static constexpr std::uint16_t highest = 60999;

  std::uint16_t last_ = highest;
};

}  // namespace faultline::sim::process
