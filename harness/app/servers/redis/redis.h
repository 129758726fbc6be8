// The parts that wire.cc and client.cc give to server.cc.
#pragma once

#include "harness/app/queues/queue_rules.h"

namespace faultline::harness {

inline constexpr RequestKind redis_write{Purpose::write, "before Redis write", "after Redis write"};
inline constexpr RequestKind redis_read{Purpose::lookup, "before Redis read", "after Redis read"};

/// With `has_queues`, the commands of lists and streams are deliveries, acks and publishes.
std::unique_ptr<WireProtocol> make_redis_protocol(bool has_queues);
Result<std::unique_ptr<QueueConnection>> connect_to_redis(const Url& url);

}  // namespace faultline::harness
