// An observer's view of a Kafka cluster in one run. deployment.cc implements the phases.
#pragma once

#include <functional>
#include <memory>

#include "checkers/log/bounds.h"
#include "harness/run/run.h"
#include "harness/systems/kafka/shares/share_listener.h"

namespace faultline {
class Broker;
}

namespace faultline::harness {

/// Receives the samples of one property. Their times count from the start of the workload.
using OnSamples =
    std::function<void(const Property& property, std::span<const checkers::MeasureSample> samples)>;

/// Returns the broker on a node. Returns nullptr if the node is a client, or if the broker has not
/// opened its files yet.
using BrokerOn = std::function<Broker*(sim::NodeId node)>;

class KafkaDeployment : public Deployment {
 public:
  /// Requires: `deployment` belongs to a Kafka scenario.
  static KafkaDeployment& of(Deployment& deployment) {
    return dynamic_cast<KafkaDeployment&>(deployment.of_servers());
  }

  /// Reports the errors of servers that no fault explains. check() does that too.
  virtual void report_unexpected_errors() = 0;

  BrokerOn broker_on;
  /// Called at the end with the measurements for each [[property]]. May be null.
  OnSamples on_samples;
  ShareListener share_listener;  // Only our own simulated brokers call it.
};

/// Deploys the servers of a scenario, and our own clients.
std::unique_ptr<KafkaDeployment> deploy_cluster(Run& run);
/// Deploys our own brokers, simulated or real, or those of `[cluster.program]`.
std::unique_ptr<KafkaDeployment> deploy_brokers(Run& run);

}  // namespace faultline::harness
