#include "harness/real/proxied_network.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>

#include "harness/real/real_servers.h"
#include "runtime/sync.h"

namespace faultline::harness {

Result<std::unique_ptr<Listener>> ProxiedNetwork::listen(const Endpoint& local) {
  if (real_ports_.contains(local.port)) return real_.listen({"127.0.0.1", real_ports_[local.port]});

  std::unique_ptr<Listener> listener = TRY(real_.listen({"127.0.0.1", 0}));
  const std::uint16_t real_port = listener->local().port;
  const std::uint16_t port = local.port == 0 ? real_port : local.port;
  real_ports_[port] = real_port;
  fmt::print(stderr, "{}{} {}\n", listening_prefix, port, real_port);
  return listener;
}

Result<std::unique_ptr<Stream>> ProxiedNetwork::connect(const Endpoint& peer, Time deadline) {
  const std::string& host =
      peer.host == "localhost" || peer.host == "127.0.0.1" ? name_ : peer.host;
  if (std::ranges::count(servers_, host) == 0) on_unroutable_(peer);

  Endpoint front;
  if (std::ifstream(route_file({host, peer.port})) >> front.host >> front.port)
    return real_.connect(front, deadline);
  TRY(yield());  // A caller that retries at once must not keep the other fibers from running.
  return Error(Errc::connection_refused);
}

}  // namespace faultline::harness
