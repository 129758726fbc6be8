// The Kafka cluster of a run, behind the interfaces of io/message_broker.h.
#pragma once

#include "app/io/message_broker.h"
#include "app/servers/kafka/request_proxy.h"
#include "harness/systems/broker/deployment.h"

namespace faultline::harness {

/// Unless `sent` is null, it gets each request of the programs. Requires: the arguments outlive the
/// result.
std::unique_ptr<MessageBroker> kafka_broker(const Run& run, BrokerInsides& cluster,
                                            std::deque<SentRequest>* sent);

}  // namespace faultline::harness
