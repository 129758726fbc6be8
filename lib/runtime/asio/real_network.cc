#include "runtime/asio/real_network.h"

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

Result<std::unique_ptr<Listener>> RealNetwork::listen_with_retries(const SocketAddress& address) {
  const Time give_up = after(machine_now(), bind_timeout);
  for (;;) {
    Result<std::unique_ptr<Listener>> listener = reactor_.listen(address);
    if (listener.has_value() || !(listener.error() == Errc::address_in_use) ||
        machine_now() >= give_up)
      return listener;
    TRY(sleep_until(after(machine_now(), bind_retry)));
  }
}

Result<std::unique_ptr<Listener>> RealNetwork::listen(const Endpoint& local) {
  ENSURE(Fiber::current() != nullptr);
  if (Fiber::current()->cancelled()) return Error(Errc::cancelled);
  const std::vector<SocketAddress> addresses = TRY(resolve(local, no_deadline));
  return listen_with_retries(addresses.front());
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
