// The parts that the files of this folder give to each other.
#pragma once

#include "app/protocols/error_injector.h"
#include "app/queues/queue_rules.h"
#include "app/servers/redis/queue_commands.h"

namespace faultline::harness {

inline constexpr RequestKind redis_write{Purpose::write, "before Redis write", "after Redis write"};
inline constexpr RequestKind redis_read{Purpose::lookup, "before Redis read", "after Redis read"};

struct RedisValue {
  std::vector<RedisWord> words;  // All its strings, at any depth.
  std::size_t bytes = 0;
};

/// Returns the first value, or nothing if it is incomplete.
std::optional<RedisValue> redis_value_in(std::string_view bytes);

/// With `has_queues`, the commands of lists and streams are deliveries, acks and publishes.
std::unique_ptr<WireProtocol> make_redis_protocol(bool has_queues);
std::vector<RequestErrors> redis_errors();
std::unique_ptr<ErrorInjector> make_redis_injector(DueErrors& due);
Result<std::unique_ptr<QueueConnection>> connect_to_redis(const Url& url);

}  // namespace faultline::harness
