// Pure functions that estimate the cost of a write. Every server applies the log in order, so a
// client's write waits for all earlier writes in the log. A server therefore limits writes by their
// estimated processor time rather than by their number.
#pragma once

#include <algorithm>

#include "base/time.h"
#include "zookeeper/protocol/messages.h"
#include "zookeeper/tree/data_tree.h"

namespace faultline::zookeeper {

/// The limits on the cost of queued requests, for one connection and for the whole server. At
/// either limit, a connection stops reading requests, unless its own queue is empty.
inline constexpr Duration connection_cost_max = 5ms;
inline constexpr Duration server_cost_max = 20ms;
/// A write that costs at least this much is costly. A server has only one costly write in the log
/// at a time.
inline constexpr Duration costly_write_min = 3ms;
/// After a costly write, the next costly write waits this long, so that the small writes which have
/// arrived meanwhile come first.
inline Duration pause_after(Duration cost) { return std::min<Duration>(cost / 8, 10ms); }

struct WriteCost {
  Duration time{};
  std::size_t acl_bytes = 0;  // The number of bytes that the scheme "auth" can add to the tree.
  /// The size of the ephemeral znodes that the write creates, as ephemeral_bytes() counts it.
  std::size_t ephemeral_bytes = 0;
};

/// `session_bytes` is the size of the ephemeral znodes that a close would delete.
WriteCost cost_of(const Request& request, std::size_t frame_bytes, const Identities& identities,
                  std::size_t session_bytes);

}  // namespace faultline::zookeeper
