// A hold: the network delays one chosen request, or its response, until the hold is released.
//
// TCP keeps the order within a connection, so data written after the message waits too. Other
// connections are not affected.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "base/bytes.h"
#include "sim/options.h"

namespace faultline::sim {

struct HoldRule {
  /// The nodes that may send the request, on a connection that they opened.
  std::vector<NodeId> senders;
  std::vector<NodeId> receivers;
  /// Decides whether a write is the request to hold. `head` is its first `head_bytes` bytes, or
  /// fewer.
  std::function<bool(Bytes head)> is_chosen;
  bool holds_response = false;
  /// Called in the sender's turn, when the request is written. The callback may only schedule later
  /// work.
  std::function<void(NodeId sender)> on_chosen;

  static constexpr std::size_t head_bytes = 16;
};

/// Identifies a hold within a world.
enum class Hold : std::uint32_t {};

}  // namespace faultline::sim
