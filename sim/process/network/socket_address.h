// SocketAddress: an address of IPv4 or IPv6 with its port.
//
// The host at index n of MachineOptions::hosts is 10.0.0.1 + n. As in Docker's default network, the
// only IPv6 address is the loopback. IPv6 sockets reach other hosts through IPv4-mapped addresses
// (ipv6(7)).
#pragma once

#include <netinet/in.h>
#include <sys/socket.h>

#include <optional>

#include "sim/process/descriptor.h"
#include "sim/process/machine.h"
#include "sim/process/tracing/tracee.h"

namespace faultline::sim::process {

in_addr address_of_host(std::size_t index);

/// The bytes of a struct sockaddr of any family.
struct RawAddress {
  /// Returns: nothing if the kernel would refuse the memory or its size.
  static std::optional<RawAddress> read(const Tracee& tracee, Region region);
  static RawAddress local_of(const Descriptor& socket);
  /// Returns the peer's address, whose family is AF_UNSPEC if the socket is not connected.
  static RawAddress peer_of(const Descriptor& socket);

  sockaddr* data() { return reinterpret_cast<sockaddr*>(&storage); }
  int family() const { return storage.ss_family; }
  std::string_view bytes() const { return {reinterpret_cast<const char*>(&storage), size}; }

  sockaddr_storage storage{};
  socklen_t size = sizeof storage;
};

class SocketAddress {
 public:
  SocketAddress() = default;  // [::]:0
  SocketAddress(in_addr address, std::uint16_t port_number);
  /// Returns: nothing if `raw` is neither IPv4 nor IPv6, or is too short.
  static std::optional<SocketAddress> of(const RawAddress& raw);
  /// An unknown host name maps to the loopback address.
  static SocketAddress of(const Endpoint& endpoint, const MachineOptions& machine);
  static SocketAddress any(int family) {
    return family == AF_INET ? SocketAddress({INADDR_ANY}, 0) : SocketAddress();
  }

  RawAddress raw(int family) const;
  bool is_ipv4() const { return IN6_IS_ADDR_V4MAPPED(&address_); }
  /// Requires: is_ipv4().
  in_addr ipv4() const { return {address_.s6_addr32[3]}; }
  bool is_any() const;
  bool is_loopback() const;
  bool has_same_host(const SocketAddress& other) const {
    return IN6_ARE_ADDR_EQUAL(&address_, &other.address_);
  }
  /// Returns the host's index in MachineOptions::hosts.
  std::optional<std::size_t> host_in(const MachineOptions& machine) const;
  bool is_own(const MachineOptions& machine) const {
    return is_any() || is_loopback() || host_in(machine) == machine.own_host;
  }
  /// Returns the loopback address of the same IP version (127.0.0.1 or ::1), with the same port.
  SocketAddress on_loopback() const;

  std::uint16_t port = 0;

 private:
  in6_addr address_{};  // An IPv4 address is stored in IPv4-mapped form.
};

}  // namespace faultline::sim::process
