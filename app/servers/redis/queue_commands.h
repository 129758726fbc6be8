// Reads the commands of one Redis connection as the operations of a queue. Pure.
//
//   a stream   XREADGROUP, XCLAIM and XAUTOCLAIM deliver, and XACK acknowledges
//   a list     a pop takes the message for good. LMOVE delivers it, and LREM acknowledges
//   a hash     a program may park a popped message with HSET, and acknowledge it with HDEL
//   a script   its result may have messages. What it does with them cannot be seen
#pragma once

#include "app/protocols/wire_protocol.h"

namespace faultline::harness {

/// A string of a value, with the number of aggregates around it.
struct RedisWord {
  std::string_view text;
  std::size_t depth = 0;
};

class RedisQueues {
 public:
  /// Gives the request its events and its kind. Requires: it has `parts`, the first in capitals.
  /// The parts of an EXEC get the key and the command of a pop in its transaction.
  void read_request(WireRequest& request);
  /// Returns the deliveries in the reply to `command`, which is a request's `parts`.
  static std::vector<QueueEvent> read_reply(const std::vector<std::string>& command,
                                            std::span<const RedisWord> reply);

 private:
  int database_ = 0;
  /// The events of the commands since MULTI, which happen at EXEC.
  std::optional<std::vector<QueueEvent>> in_transaction_;
  std::string queued_names_;  // Of those commands.
};

}  // namespace faultline::harness
