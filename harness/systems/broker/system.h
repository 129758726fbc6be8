// Our own broker as a system under test. It adds to the test of any Kafka cluster
// (harness/systems/kafka/system.h), and leaves a scenario with [cluster.program] to that.
//
//   cluster/     its servers, simulated or real
//   monitors/    invariants, from the inside of the servers
//   explain/     events for causal chains, and the panels of the page
#pragma once

#include "harness/systems/kafka/system.h"

namespace faultline::harness {

class BrokerSystem : public KafkaSystem {
 public:
  explicit BrokerSystem(Catalog catalog = kafka_catalog()) : KafkaSystem(std::move(catalog)) {}
  static Catalog kafka_catalog();

  Topology topology(const Scenario& scenario) const override;
  std::unique_ptr<Deployment> deploy(Run& run) const override;
  Result<std::vector<std::string>> fit_to_real_servers(Scenario& scenario) const override;
  const Explainer* explainer() const override;
  Result<> check_server_settings(const Scenario& scenario) const override;
};

/// Returns the instance that programs and tests share, for scenarios with `system = "kafka"`.
const BrokerSystem& kafka_system();

}  // namespace faultline::harness
