#include "sim/process/network/socket_address.h"

#include <arpa/inet.h>
#include <algorithm>
#include <cstring>

namespace faultline::sim::process {
namespace {

constexpr std::uint32_t first_address = 0x0a000001;  // 10.0.0.1

template <class Typed>
RawAddress raw_address_of(const Typed& typed) {
  RawAddress raw{.size = sizeof typed};
  std::memcpy(&raw.storage, &typed, sizeof typed);
  return raw;
}

template <class Typed>
Typed typed_address_of(const RawAddress& raw) {
  Typed typed;
  std::memcpy(&typed, &raw.storage, sizeof typed);
  return typed;
}

}  // namespace

in_addr address_of_host(std::size_t index) {
  return {htonl(first_address + static_cast<std::uint32_t>(index))};
}

std::optional<RawAddress> RawAddress::read(const Tracee& tracee, Region region) {
  RawAddress raw{.size = static_cast<socklen_t>(region.size)};
  if (region.size > sizeof raw.storage || !tracee.read(region.address, &raw.storage, region.size))
    return std::nullopt;
  return raw;
}

RawAddress RawAddress::local_of(const Descriptor& socket) {
  RawAddress raw;
  ::getsockname(socket.number(), raw.data(), &raw.size);
  return raw;
}

RawAddress RawAddress::peer_of(const Descriptor& socket) {
  RawAddress raw;
  ::getpeername(socket.number(), raw.data(), &raw.size);
  return raw;
}

SocketAddress::SocketAddress(in_addr address, std::uint16_t port_number) : port(port_number) {
  address_.s6_addr32[2] = htonl(0xffff);
  address_.s6_addr32[3] = address.s_addr;
}

std::optional<SocketAddress> SocketAddress::of(const RawAddress& raw) {
  if (raw.family() == AF_INET && raw.size >= sizeof(sockaddr_in)) {
    const auto typed = typed_address_of<sockaddr_in>(raw);
    return SocketAddress(typed.sin_addr, ntohs(typed.sin_port));
  }
  if (raw.family() != AF_INET6 || raw.size < offsetof(sockaddr_in6, sin6_scope_id))
    return std::nullopt;

  const auto typed = typed_address_of<sockaddr_in6>(raw);
  SocketAddress address;
  address.address_ = typed.sin6_addr;
  address.port = ntohs(typed.sin6_port);
  return address;
}

SocketAddress SocketAddress::of(const Endpoint& endpoint, const MachineOptions& machine) {
  const auto index = static_cast<std::size_t>(std::ranges::find(machine.hosts, endpoint.host) -
                                              machine.hosts.begin());
  return {index < machine.hosts.size() ? address_of_host(index) : in_addr{htonl(INADDR_LOOPBACK)},
          endpoint.port};
}

RawAddress SocketAddress::raw(int family) const {
  if (family == AF_INET) return raw_address_of(sockaddr_in{AF_INET, htons(port), ipv4(), {}});
  return raw_address_of(sockaddr_in6{AF_INET6, htons(port), 0, address_, 0});
}

bool SocketAddress::is_any() const {
  return is_ipv4() ? ipv4().s_addr == INADDR_ANY : IN6_IS_ADDR_UNSPECIFIED(&address_);
}

bool SocketAddress::is_loopback() const {
  return is_ipv4() ? ntohl(ipv4().s_addr) >> 24 == IN_LOOPBACKNET : IN6_IS_ADDR_LOOPBACK(&address_);
}

std::optional<std::size_t> SocketAddress::host_in(const MachineOptions& machine) const {
  if (!is_ipv4() || is_loopback()) return std::nullopt;

  // A host's name may itself be an IP address that appears in the program's settings.
  const auto named = std::ranges::find(machine.hosts, ::inet_ntoa(ipv4()));
  if (named != machine.hosts.end()) return static_cast<std::size_t>(named - machine.hosts.begin());

  const std::size_t index = ntohl(ipv4().s_addr) - first_address;
  return index < machine.hosts.size() ? std::optional(index) : std::nullopt;
}

SocketAddress SocketAddress::on_loopback() const {
  SocketAddress loopback({htonl(INADDR_LOOPBACK)}, port);
  if (!is_ipv4()) loopback.address_ = in6addr_loopback;
  return loopback;
}

}  // namespace faultline::sim::process
