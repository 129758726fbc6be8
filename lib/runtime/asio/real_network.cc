#include "runtime/asio/real_network.h"

#include <cstddef>
#include <set>

#include "runtime/asio/joined_listener.h"
#include "runtime/asio/real_clock.h"
#include "runtime/sync.h"

namespace faultline {
namespace {

// When a process with an io_uring listener is killed, the port stays in use until the kernel has
// removed the ring, some milliseconds later. A broker that is restarted at once must not fail
// because of that.
constexpr Duration bind_timeout = 1s;
constexpr Duration bind_retry = 20ms;

// Each name has at most one lookup at a time. With a slow name server, the lookups of a cluster's
// names must not wait for each other.
constexpr std::size_t lookup_threads_max = 32;

// The port that the kernel chooses for a name's first address may be taken on another address.
constexpr std::size_t chosen_ports_max = 100;

/// Returns the addresses that need a socket. IPv4 comes first, because Kafka's Java clients try no
/// other addresses if a name has both kinds.
std::vector<SocketAddress> addresses_to_bind(const std::vector<SocketAddress>& addresses) {
  constexpr std::string_view mapped_ipv4 = "::ffff:";
  std::vector<SocketAddress> ipv4;
  std::vector<SocketAddress> ipv6;
  std::set<std::string> seen;
  for (const SocketAddress& address : addresses) {
    Endpoint endpoint = to_endpoint(address.get());
    if (endpoint.host.starts_with(mapped_ipv4) && endpoint.host.contains('.'))
      endpoint.host.erase(0, mapped_ipv4.size());
    if (!seen.insert(endpoint.host).second) continue;
    if (endpoint.host == "::") return {address};  // This wildcard includes IPv4.

    const auto* v6 = reinterpret_cast<const sockaddr_in6*>(address.get());
    if (!endpoint.host.contains(':')) {
      ipv4.push_back(numeric_address(endpoint).at(0));
    } else if (!IN6_IS_ADDR_LINKLOCAL(&v6->sin6_addr) || v6->sin6_scope_id != 0) {
      ipv6.push_back(address);
    }
  }

  if (seen.contains("0.0.0.0"))
    std::erase_if(ipv4, [](const auto& one) { return to_endpoint(one.get()).host != "0.0.0.0"; });
  ipv4.insert(ipv4.end(), ipv6.begin(), ipv6.end());
  // A link-local address without an interface cannot be bound, and the kernel's error says so.
  return ipv4.empty() ? addresses : ipv4;
}

SocketAddress with_port(SocketAddress address, std::uint16_t port) {
  static_assert(offsetof(sockaddr_in, sin_port) == offsetof(sockaddr_in6, sin6_port));
  reinterpret_cast<sockaddr_in*>(&address.storage)->sin_port = htons(port);
  return address;
}

}  // namespace

RealNetwork::RealNetwork(Reactor& reactor, Completions& completions, const Clock& clock,
                         Trace& trace)
    : reactor_(reactor),
      name_lookups_(completions, lookup_threads_max),
      names_(reactor.tasks(), clock, trace, [this](const std::string& name) {
        return perform(name_lookups_, no_deadline, [name] { return resolve_blocking(name); });
      }) {}

Result<std::vector<SocketAddress>> RealNetwork::resolve(const Endpoint& endpoint, Time deadline) {
  if (endpoint.host.empty())
    return Error(Errc::invalid_argument, "no host in '" + to_string(endpoint) + "'");
  std::vector<SocketAddress> addresses = numeric_address(endpoint);
  if (!addresses.empty()) return addresses;

  for (const std::string& host : TRY(names_.resolve(endpoint.host, deadline))) {
    for (const SocketAddress& address : numeric_address({host, endpoint.port}))
      addresses.push_back(address);
  }
  if (addresses.empty()) return Error(Errc::unreachable, endpoint.host + " has no usable address");
  return addresses;
}

Result<> RealNetwork::check_name(const std::string& host) {
  return numeric_address({host, 0}).empty() ? names_.check(host) : Result<>();
}

/// Listens on the same port of each address that this machine has. A hosts file may name ::1 on a
/// machine without IPv6, and DNS may name the addresses of other machines too.
Result<> RealNetwork::listen_on_each(const std::vector<SocketAddress>& addresses,
                                     std::vector<std::unique_ptr<Listener>>& listeners) {
  Error foreign(Errc::unreachable);
  for (const SocketAddress& address : addresses) {
    Result<std::unique_ptr<Listener>> listener = reactor_.listen(
        listeners.empty() ? address : with_port(address, listeners.front()->local().port));
    if (!listener && listener.error() != Errc::unreachable) return listener.error();
    if (listener) {
      listeners.push_back(*std::move(listener));
    } else {
      foreign = listener.error();
    }
  }
  if (listeners.empty()) return foreign;
  return {};
}

Result<std::unique_ptr<Listener>> RealNetwork::listen(const Endpoint& local) {
  ENSURE(Fiber::current() != nullptr);
  if (Fiber::current()->cancelled()) return Error(Errc::cancelled);
  const std::vector<SocketAddress> addresses = addresses_to_bind(TRY(resolve(local, no_deadline)));

  // These sockets stay open for now, so that the kernel does not choose their ports again.
  std::vector<std::unique_ptr<Listener>> unusable;
  const Time give_up = after(machine_now(), bind_timeout);
  for (;;) {
    std::vector<std::unique_ptr<Listener>> listeners;
    const Result<> bound = listen_on_each(addresses, listeners);
    if (bound) return join_listeners(std::move(listeners));
    if (bound.error() != Errc::address_in_use) return bound.error();
    if (local.port == 0 && !listeners.empty() && unusable.size() < chosen_ports_max) {
      unusable.push_back(std::move(listeners.front()));
      continue;
    }

    if (machine_now() >= give_up) return bound.error();
    listeners.clear();
    TRY(sleep_until(after(machine_now(), bind_retry)));
  }
}

Result<std::unique_ptr<Stream>> RealNetwork::connect(const Endpoint& peer, Time deadline) {
  Error last(Errc::unreachable, to_string(peer));
  const std::vector<SocketAddress> addresses = TRY(resolve(peer, deadline));
  for (std::size_t i = 0; i < addresses.size(); ++i) {
    // Each address gets a share of the remaining time, because the first address may never respond.
    const Time now = machine_now();
    const auto left = static_cast<std::int64_t>(addresses.size() - i);
    const Time attempt_deadline =
        deadline == no_deadline || now >= deadline ? deadline : now + (deadline - now) / left;
    Result<std::unique_ptr<Stream>> stream = reactor_.connect(addresses[i], attempt_deadline);
    if (stream.has_value() || stream.error() == Errc::cancelled || machine_now() >= deadline)
      return stream;
    last = stream.error();
  }
  return last;
}

}  // namespace faultline
