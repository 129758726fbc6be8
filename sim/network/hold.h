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
  std::vector<NodeId> senders;  // The senders of the request, which have opened the connection.
  std::vector<NodeId> receivers;
  /// Gets the first bytes of a write, at most `head_bytes`.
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
