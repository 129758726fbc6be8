// The test of our simulated brokers. It adds to that of any Kafka cluster what only their memory
// and their disks can tell: the invariants, the progress of a majority, and a final power loss.
#pragma once

#include <functional>
#include <memory>

#include "harness/systems/broker/monitors/scope.h"
#include "harness/systems/broker/monitors/share_listener.h"
#include "harness/systems/kafka/deployment.h"

namespace faultline {
class Broker;
}

namespace faultline::harness {

/// Returns the broker on a node. Returns nullptr if the node is a client, if the broker has not
/// opened its files yet, or if it is not one of our simulated brokers.
using BrokerOn = std::function<Broker*(sim::NodeId node)>;

/// What a test or a report can reach of the brokers' memory.
struct BrokerInsides {
  /// Requires: `deployment` belongs to a Kafka scenario. Other brokers than ours show nothing.
  static BrokerInsides& of(Deployment& deployment);

  BrokerOn broker_on = [](sim::NodeId) { return nullptr; };
  ShareListener share_listener;
};

std::unique_ptr<Deployment> deploy_simulated_brokers(Run& run, MonitorScope scope);

}  // namespace faultline::harness
