// Implements `[cluster.program]`, where the brokers are an unmodified program such as Apache Kafka.
// Faultline supplies the clients and checks their history. It cannot inspect these brokers, so an
// extra client polls the metadata to find leaders and followers.
#pragma once

#include <memory>

#include "harness/systems/kafka/deployment.h"

namespace faultline::harness {

inline bool has_program_brokers(const Scenario& scenario) {
  return spec_of(scenario).cluster.program != ProgramSpec();
}

/// Reports errors in `[cluster.program]`, and the parts of the scenario that need our own broker.
void check_program_brokers(const Scenario& scenario, Problems& problems);

std::unique_ptr<KafkaDeployment> deploy_program_brokers(Run& run);

}  // namespace faultline::harness
