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

}  // namespace

Result<std::vector<SocketAddress>> RealNetwork::resolve(const Endpoint& endpoint, Time deadline) {
  if (endpoint.host.empty())
    return Error(Errc::invalid_argument, "no host in '" + to_string(endpoint) + "'");
  std::vector<SocketAddress> addresses = numeric_address(endpoint);
  if (!addresses.empty()) return addresses;

  // The stored name serves as the group key. If a name server hangs, lookups of the same name then
  // share one thread.
  const std::string& peer = *asked_for_.insert(to_string(endpoint)).first;
  return perform(name_lookups_, deadline, [endpoint] { return resolve_blocking(endpoint); }, &peer);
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
