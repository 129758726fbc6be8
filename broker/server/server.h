// BrokerServer makes a broker available over the network to clients and to the replicas on other
// brokers.
#pragma once

#include "broker/node/broker.h"
#include "broker/server/connection_server.h"
#include "broker/server/dispatch.h"
#include "runtime/env.h"

namespace faultline {

class BrokerServer {
 public:
  BrokerServer(Env& env, Broker& broker, Admission& admission);

  /// Binds the listeners. Errors: as Network::listen.
  Result<> listen();
  /// These forward to ConnectionServer.
  const Endpoint& local() const { return connections_.local(); }
  Result<> run() { return connections_.run(); }
  void stop() { connections_.stop(); }
  std::size_t connection_count() const { return connections_.connection_count(); }

 private:
  // These members never change.
  Broker& broker_;
  // These members change, and exist only in memory.
  Dispatcher dispatcher_;
  ClientGate gate_;
  ConnectionServer connections_;
};

}  // namespace faultline
