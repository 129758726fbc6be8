#include "sim/process/network/udp.h"

#include <netinet/ip.h>
#include <netinet/udp.h>

namespace faultline::sim::process {
namespace {

struct PacketHeaders {
  iphdr ip;
  udphdr udp;
};
constexpr std::size_t datagram_bytes_max = IP_MAXPACKET - sizeof(PacketHeaders);

constexpr std::uint16_t dns_port = 53;
constexpr std::size_t dns_query_bytes_max = 512;

/// Returns the host name in a DNS query (RFC 1035, section 4.1.2). Returns an empty string for a
/// reverse lookup or for bytes that are not a query.
std::string name_in_query(std::string_view query) {
  constexpr std::size_t header_bytes = 12;
  std::string name;
  for (std::size_t at = header_bytes; at < query.size() && query[at] != 0;) {
    const std::string_view label = query.substr(at + 1, static_cast<std::uint8_t>(query[at]));
    name += (name.empty() ? "" : ".") + std::string(label);
    at += 1 + label.size();
  }

  const bool is_text =
      std::ranges::all_of(name, [](char letter) { return letter > ' ' && letter <= '~'; });
  return is_text && !name.ends_with(".arpa") ? name : "";
}

}  // namespace

bool Udp::is_udp(const Descriptor& file) {
  return file.socket_option(SOL_SOCKET, SO_PROTOCOL) == IPPROTO_UDP &&
         file.socket_option(SOL_SOCKET, SO_DOMAIN) != AF_NETLINK;
}

Outcome Udp::bind(const Descriptor& file, const RawAddress& address) {
  const std::optional<SocketAddress> wanted = SocketAddress::of(address);
  if (!wanted) return Native{};
  if (wanted->host_in(container_.options()) && !wanted->is_own(container_.options()))
    return -EADDRNOTAVAIL;

  begin_to_receive();
  return ephemeral_.bind(file, address.family(), *wanted);
}

std::uint16_t Udp::ensure_port(const Descriptor& file) {
  const auto port = [&] {
    return SocketAddress::of(RawAddress::local_of(file)).value_or(SocketAddress()).port;
  };
  if (port() == 0) bind(file, RawAddress::local_of(file));
  return port();
}

std::optional<long> Udp::before_send(const Thread& thread, const Descriptor& file,
                                     const Message& message) {
  const MachineOptions& machine = container_.options();
  const std::uint16_t own_port = ensure_port(file);
  const std::optional<RawAddress> named = message.has_peer()
                                              ? RawAddress::read(thread.tracee, message.peer)
                                              : RawAddress::peer_of(file);
  const std::optional<SocketAddress> peer = named ? SocketAddress::of(*named) : std::nullopt;
  const std::optional<std::size_t> host = peer ? peer->host_in(machine) : std::nullopt;

  if (peer && peer->port == dns_port)
    container_.note_unknown_host(
        name_in_query(thread.tracee.gather(message.regions, dns_query_bytes_max).value_or("")));
  if (!host || host == machine.own_host) return std::nullopt;

  if (total_size(message.regions) > datagram_bytes_max) return -EMSGSIZE;
  const std::optional<std::string> bytes =
      thread.tracee.gather(message.regions, datagram_bytes_max);
  if (!bytes) return -EFAULT;
  const Datagram datagram{{machine.hosts[*host], peer->port}, own_port, Slice::copy_of(*bytes)};
  return env_.network.send_datagram(datagram) ? std::ssize(*bytes) : -EHOSTUNREACH;
}

void Udp::begin_to_receive() {
  if (std::exchange(is_receiving_, true)) return;
  relay_.spawn([this] {
    while (const Result<Datagram> datagram = env_.network.receive_datagram()) deliver(*datagram);
  });
}

// The kernel fills in the length and the checksum of IP (raw(7)). UDP needs no checksum on IPv4.
void Udp::deliver(const Datagram& datagram) const {
  const SocketAddress own(address_of_host(container_.options().own_host), 0);
  PacketHeaders headers{};
  headers.ip.version = IPVERSION;
  headers.ip.ihl = sizeof headers.ip / 4;
  headers.ip.ttl = IPDEFTTL;
  headers.ip.protocol = IPPROTO_UDP;
  headers.ip.saddr = SocketAddress::of(datagram.peer, container_.options()).ipv4().s_addr;
  headers.ip.daddr = own.ipv4().s_addr;
  headers.udp.source = htons(datagram.peer.port);
  headers.udp.dest = htons(datagram.local_port);
  headers.udp.len = htons(static_cast<std::uint16_t>(sizeof headers.udp + datagram.bytes.size()));

  std::string packet(reinterpret_cast<const char*>(&headers), sizeof headers);
  packet += as_text(datagram.bytes.bytes());
  RawAddress to = own.raw(AF_INET);
  ::sendto(container_.raw_socket().number(), packet.data(), packet.size(), without_waiting,
           to.data(), to.size);
  relay_.notify();
}

}  // namespace faultline::sim::process
