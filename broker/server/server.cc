#include "broker/server/server.h"

#include <algorithm>

namespace faultline {

BrokerServer::BrokerServer(Env& env, Broker& broker)
    : broker_(broker),
      response_memory_(static_cast<std::uint64_t>(
          std::max<std::int64_t>(broker.config().queued_max_request_bytes, broker.config().fetch_max_bytes))),
      dispatcher_(env, broker, response_memory_),
      connections_(env, broker.config_in_force(), dispatcher_) {}

Result<> BrokerServer::listen() {
  for (std::size_t i = 0; i < broker_.listeners().size(); ++i) {
    const ListenerConfig& listener = broker_.listeners()[i];
    broker_.bound_to(i, TRY(connections_.listen(listener.name, listener.bound)));
  }
  return {};
}

}  // namespace faultline
