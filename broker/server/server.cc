#include "broker/server/server.h"

namespace faultline {

BrokerServer::BrokerServer(Env& env, Broker& broker, Admission& admission)
    : broker_(broker),
      dispatcher_(env, broker),
      gate_(env, broker),
      connections_(env, broker.config_in_force(), dispatcher_, gate_, admission) {}

Result<> BrokerServer::listen() {
  for (std::size_t i = 0; i < broker_.listeners().size(); ++i) {
    const ListenerConfig& listener = broker_.listeners()[i];
    broker_.bound_to(i, TRY(connections_.listen(listener.name, listener.bound, broker_.tls())));
  }
  return {};
}

}  // namespace faultline
