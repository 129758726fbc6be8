// RabbitMQ, Redis or NATS as the broker of a run. The server itself is one of the dependencies.
//
// The harness writes input only after the program has subscribed, because the program declares its
// queues, and shows whether a key of Redis is a list or a stream. It reads the output only after
// the faults, like a consumer that lags, so a message that does not survive them is missed.
#pragma once

#include "app/dependencies/dependencies.h"
#include "app/io/message_broker.h"

namespace faultline::harness {

/// Returns a broker for each server with queues. Requires: both arguments outlive the result.
std::vector<std::unique_ptr<MessageBroker>> queue_brokers(Run& run, Dependencies& dependencies);

}  // namespace faultline::harness
