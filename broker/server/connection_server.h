// ConnectionServer: accepts connections on its listeners, and closes them gracefully. Limits apply
// to all listeners together.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "broker/config/broker_config.h"
#include "broker/node/listener_tls.h"
#include "broker/server/connection.h"
#include "runtime/env.h"
#include "runtime/sync.h"

namespace faultline {

class ConnectionServer {
 public:
  /// All arguments must outlive this object.
  ConnectionServer(Env& env, const BrokerConfig& config, RequestStarter& starter, ClientGate& gate,
                   Admission& admission);

  /// Binds one more listener. Call it before run(). Returns: the listener's address, with the
  /// chosen port if port 0 was given.
  /// Errors: as Network::listen; invalid_argument (the listener's settings).
  Result<Endpoint> listen(const std::string& name, const Endpoint& endpoint,
                          const ListenerTls& tls);
  /// Returns the address of the first listener. Requires: listen() succeeded.
  const Endpoint& local() const { return listeners_.front().socket->local(); }
  /// Serves until stop() is called or the task is cancelled. On return, every request that was read
  /// has got its response. A connection reads as many requests as it may have in flight. Later
  /// requests stay unread: they have no effect and get no response.
  Result<> run();
  void stop();

  std::size_t connection_count() const { return connections_.size(); }

 private:
  struct NamedListener {
    std::string name;
    std::unique_ptr<Listener> socket;
    std::unique_ptr<SaslListener> sasl;  // This is null if the listener needs no login.
    const tls::Context* tls;             // This is null for a plaintext listener.
  };

  Result<> accept_from(const NamedListener& listener);
  void serve(std::unique_ptr<Stream> stream, const NamedListener& listener);
  ConnectionLimits limits() const;

  // These members never change.
  Env& env_;
  const BrokerConfig& config_;
  RequestStarter& starter_;
  ClientGate& gate_;
  Admission& admission_;
  // These members change, and exist only in memory.
  std::vector<NamedListener> listeners_;
  std::map<std::uint64_t, Connection*> connections_;  // The connections, in order of arrival.
  std::uint64_t next_connection_ = 0;
  bool stopping_ = false;
  TaskGroup serving_;
};

}  // namespace faultline
