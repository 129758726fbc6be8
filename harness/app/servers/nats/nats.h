// The parts that wire.cc and client.cc give to server.cc.
#pragma once

#include "harness/app/queues/queue_rules.h"

namespace faultline::harness {

std::unique_ptr<WireProtocol> make_nats_protocol(bool has_queues);
Result<std::unique_ptr<QueueConnection>> connect_to_nats(const Url& url);

}  // namespace faultline::harness
