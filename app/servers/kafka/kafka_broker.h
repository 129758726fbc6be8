// The Kafka cluster of a run, behind the interfaces of io/message_broker.h.
#pragma once

#include "app/io/message_broker.h"
#include "harness/systems/broker/deployment.h"

namespace faultline::harness {

/// Requires: both arguments outlive the result.
std::unique_ptr<MessageBroker> kafka_broker(const Run& run, BrokerInsides& cluster);

}  // namespace faultline::harness
