// The network of a real server that uses the host names and ports of its simulated self. It listens
// on free ports of the loopback interface, and reaches the other servers through the proxy.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "harness/faults/topology.h"
#include "runtime/network.h"

namespace faultline::harness {

class ProxiedNetwork final : public Network {
 public:
  /// `on_unroutable` gets each peer that is no server. `real` must outlive this object.
  ProxiedNetwork(Network& real, std::string name, NodeNames servers,
                 std::function<void(const Endpoint&)> on_unroutable)
      : real_(real),
        name_(std::move(name)),
        servers_(std::move(servers)),
        on_unroutable_(std::move(on_unroutable)) {}

  Result<std::unique_ptr<Listener>> listen(const Endpoint& local) override;
  Result<std::unique_ptr<Stream>> connect(const Endpoint& peer, Time deadline) override;

 private:
  Network& real_;
  const std::string name_;
  const NodeNames servers_;
  const std::function<void(const Endpoint&)> on_unroutable_;
  std::map<std::uint16_t, std::uint16_t> real_ports_;  // By the port that the server has asked for.
};

}  // namespace faultline::harness
