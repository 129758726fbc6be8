// The Kafka cluster of a run, behind the interfaces of io/message_broker.h.
#pragma once

#include "app/io/message_broker.h"
#include "harness/systems/kafka/deployment.h"

namespace faultline::harness {

/// Requires: both arguments outlive the result.
std::unique_ptr<MessageBroker> kafka_broker(const Run& run, KafkaDeployment& cluster);

}  // namespace faultline::harness
