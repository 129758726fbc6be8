// CommandNetwork is the network of one client, check or `prepare` command. It gets no faults, and
// notes what the command asks the services.
#pragma once

#include "app/run/instances.h"

namespace faultline::harness {

class CommandNetwork final : public RoutedNetwork {
 public:
  /// The HTTP requests go into the history under the name `client`, unless that is empty.
  /// Requires: this object outlives its streams.
  CommandNetwork(Env& env, ApplicationContext& context, std::string client = {})
      : RoutedNetwork(env.network, context.dependencies.addresses()),
        env_(env),
        context_(context),
        client_(std::move(client)) {}

  /// Like a load balancer, this waits for a while until an instance of a service listens.
  Result<std::unique_ptr<Stream>> connect(const Endpoint& peer, Time deadline) override;

  /// Called before each connection, with its node.
  std::function<void(const std::string& node)> on_connect = [](const std::string&) {};

  bool has_connected() const { return has_connected_; }
  /// Counts the requests to services that have got a server error or no response. Those of a client
  /// are in the history instead.
  std::size_t failed_requests() const { return failed_requests_; }

 private:
  class ClientStream;
  class CountingStream;

  Result<std::unique_ptr<Stream>> connect_once(const Endpoint& target, Time deadline);

  Env& env_;
  ApplicationContext& context_;
  const std::string client_;
  std::size_t turn_ = context_.system->requests.size();
  std::size_t requests_ = 0;
  std::size_t failed_requests_ = 0;
  bool has_connected_ = false;
};

}  // namespace faultline::harness
