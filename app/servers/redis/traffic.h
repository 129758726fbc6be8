// Counts the traffic of one Redis connection, whether or not the test names its queues. Pure.
//
// The result of a command in a transaction is a part of the reply to EXEC, and so is its error.
#pragma once

#include <deque>

#include "app/protocols/traffic_counter.h"
#include "app/servers/redis/queue_commands.h"

namespace faultline::harness {

class RedisTraffic {
 public:
  /// `kind` is that of the command in a test without queues.
  void add_command(std::span<const RedisWord> words, const RequestKind* kind,
                   TrafficCounter& counter);
  /// `bytes` is the whole reply to the oldest command that has none.
  void add_reply(std::string_view bytes, TrafficCounter& counter);
  /// Takes what Pub/Sub has sent.
  static void add_pushed(std::span<const RedisWord> words, TrafficCounter& counter);

 private:
  std::deque<WireRequest> unanswered_;
  std::vector<WireRequest> in_transaction_;
};

}  // namespace faultline::harness
