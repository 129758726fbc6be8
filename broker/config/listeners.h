// A broker's listeners, as Kafka's keys describe them (KIP-103). Each has a name, an address that is bound, and one that is
// advertised. A client learns the addresses of the listener that it came through, so that one cluster can be reached from inside
// and from outside of a container.
#pragma once

#include <string>
#include <vector>

#include "base/endpoint.h"
#include "base/result.h"
#include "broker/config/broker_config.h"
#include "broker/protocol/security_protocol.h"

namespace faultline {

struct ListenerConfig {
  std::string name;  // in capitals
  Endpoint bound;
  Endpoint advertised;
  protocol::SecurityProtocol security = protocol::SecurityProtocol::plaintext;

  bool operator==(const ListenerConfig&) const = default;
};

/// All listeners but the controller's, one at least. The first is the one that other brokers use. Errors: invalid_argument.
Result<std::vector<ListenerConfig>> client_listeners(const BrokerConfig& config);

/// The listener that controller.listener.names names. Errors: invalid_argument.
Result<ListenerConfig> named_controller_listener(const BrokerConfig& config);

/// The name of the controllers' listener, which a node without that role knows too: CONTROLLER, unless the settings give another.
std::string controller_listener_name(const BrokerConfig& config);

/// What listener.security.protocol.map says of the listener with this name, in capitals. Errors: invalid_argument.
Result<protocol::SecurityProtocol> security_protocol_of(const BrokerConfig& config, const std::string& listener);

/// Whether the settings describe a single node in Kafka's way: it has both roles, and the quorum's only address is its own.
bool is_its_own_quorum(const BrokerConfig& config);

}  // namespace faultline
