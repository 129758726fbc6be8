// ApplicationNetwork is the network of one application process. It routes each connection to its
// node, through the proxy for that node's protocol.
#pragma once

#include "app/dependencies/dependencies.h"
#include "app/io/message_broker.h"

namespace faultline::harness {

class ApplicationNetwork final : public RoutedNetwork {
 public:
  /// Requires: all arguments outlive this object and its streams.
  ApplicationNetwork(Interceptor& interceptor,
                     std::span<const std::unique_ptr<BrokerProxy>> proxies, Gateway& gateway,
                     Dependencies& dependencies, const Program& program)
      : RoutedNetwork(interceptor.env.network, dependencies.addresses()),
        interceptor_(interceptor),
        proxies_(proxies),
        gateway_(gateway),
        dependencies_(dependencies),
        program_(program) {}

  Result<std::unique_ptr<Stream>> connect(const Endpoint& peer, Time deadline) override;
  Result<std::unique_ptr<Listener>> listen(const Endpoint& local) override;

  /// Injects a fault that affects requests or responses.
  void inject(const FaultSpec& fault);
  Interceptor& interceptor() const { return interceptor_; }

 private:
  Result<> await_own_listener(const Endpoint& peer);

  Interceptor& interceptor_;
  const std::span<const std::unique_ptr<BrokerProxy>> proxies_;
  Gateway& gateway_;
  Dependencies& dependencies_;
  const Program& program_;
  std::map<Endpoint, std::size_t> turns_;
  std::set<std::uint16_t> borrowed_ports_;  // On localhost, these have led to another service.
};

}  // namespace faultline::harness
