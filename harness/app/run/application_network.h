// ApplicationNetwork is the network of one application process. It routes each connection to its
// node, through the proxy for that node's protocol.
#pragma once

#include "harness/app/dependencies/dependencies.h"
#include "harness/app/io/message_broker.h"

namespace faultline::harness {

class ApplicationNetwork final : public RoutedNetwork {
 public:
  /// Requires: all arguments outlive this object and its streams.
  ApplicationNetwork(Interceptor& interceptor,
                     std::span<const std::unique_ptr<BrokerProxy>> proxies, Gateway& gateway,
                     const Dependencies& dependencies, const Program& program)
      : RoutedNetwork(interceptor.env.network, dependencies.addresses()),
        interceptor_(interceptor),
        proxies_(proxies),
        gateway_(gateway),
        dependencies_(dependencies),
        program_(program) {}

  Result<std::unique_ptr<Stream>> connect(const Endpoint& peer, Time deadline) override;

  /// Injects a fault that affects requests or responses.
  void inject(const FaultSpec& fault);
  Interceptor& interceptor() const { return interceptor_; }

 private:
  Interceptor& interceptor_;
  const std::span<const std::unique_ptr<BrokerProxy>> proxies_;
  Gateway& gateway_;
  const Dependencies& dependencies_;
  const Program& program_;
  std::map<Endpoint, std::size_t> turns_;
};

}  // namespace faultline::harness
