// A broker's listeners, as Kafka's keys describe them (KIP-103). Each listener has a name, a bind
// address and an advertised address. A client receives the addresses of the listener that it
// connected to, so a cluster can be reached from both inside and outside a container.
#pragma once

#include <string>
#include <vector>

#include "base/endpoint.h"
#include "base/result.h"
#include "broker/config/broker_config.h"
#include "broker/protocol/security_protocol.h"

namespace faultline {

struct ListenerConfig {
  std::string name;  // The name is in upper case.
  Endpoint bound;
  Endpoint advertised;
  protocol::SecurityProtocol security = protocol::SecurityProtocol::plaintext;

  bool operator==(const ListenerConfig&) const = default;
};

/// Returns all listeners except the controller's. The result is never empty and begins with the
/// inter-broker listener. Errors: invalid_argument.
Result<std::vector<ListenerConfig>> client_listeners(const BrokerConfig& config);

/// Returns the listener that is named in controller.listener.names. Errors: invalid_argument.
Result<ListenerConfig> named_controller_listener(const BrokerConfig& config);

/// Returns the name of the controllers' listener, which is CONTROLLER by default. Nodes without the
/// controller role know it too.
std::string controller_listener_name(const BrokerConfig& config);

/// Looks up `listener`, a name in capitals, in listener.security.protocol.map. Errors:
/// invalid_argument.
Result<protocol::SecurityProtocol> security_protocol_of(const BrokerConfig& config,
                                                        const std::string& listener);

/// Returns whether the settings describe a Kafka-style single-node cluster: the node is both broker
/// and controller, and it is the only member of the quorum.
bool is_its_own_quorum(const BrokerConfig& config);

}  // namespace faultline
