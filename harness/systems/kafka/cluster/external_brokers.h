// Deploys brokers that the harness cannot look into: a program such as Apache Kafka
// (program_brokers.h), or real processes (real_brokers.h). Faultline supplies the clients and
// checks their history. An extra client finds the leaders (leader_observer.h).
#pragma once

#include <memory>

#include "harness/run/external_servers.h"
#include "harness/systems/kafka/deployment.h"

namespace faultline::harness {

/// Requires: `servers` have added their nodes to the run.
std::unique_ptr<KafkaDeployment> deploy_external_brokers(Run& run,
                                                         std::unique_ptr<ExternalServers> servers);

}  // namespace faultline::harness
