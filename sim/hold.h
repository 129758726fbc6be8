// A hold: the network keeps one chosen request, or the response to it, until it is told to let it go.
//
// TCP keeps the order of a connection, so what is written behind the message waits too. Other connections go on.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "base/bytes.h"
#include "sim/options.h"

namespace faultline::sim {

struct HoldRule {
  std::vector<NodeId> senders;  // of the request: they have opened the connection
  std::vector<NodeId> receivers;
  /// Gets the first bytes of a write, at most `head_bytes`.
  std::function<bool(Bytes head)> is_chosen;
  bool holds_response = false;
  /// Called in the sender's turn, when the request is written. It may only schedule.
  std::function<void(NodeId sender)> on_chosen;

  static constexpr std::size_t head_bytes = 16;
};

/// Names a hold of a world.
enum class Hold : std::uint32_t {};

}  // namespace faultline::sim
