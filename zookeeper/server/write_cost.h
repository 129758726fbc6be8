// What a write costs. Every server applies the log in its order, so a client waits for all writes that are in the log before its
// own. A server therefore admits writes by an estimate of their processor time, and not by their number. Pure.
#pragma once

#include <algorithm>

#include "base/time.h"
#include "zookeeper/protocol/messages.h"
#include "zookeeper/tree/data_tree.h"

namespace faultline::zookeeper {

/// A connection that has a request waiting reads no further one while its own, or those of the whole server, cost this much.
inline constexpr Duration connection_cost_max = 5ms;
inline constexpr Duration server_cost_max = 20ms;
/// A server has one such write at a time in the log.
inline constexpr Duration costly_write_min = 3ms;
/// After such a write the next one waits this long, so that the small writes which have arrived meanwhile come first.
inline Duration pause_after(Duration cost) { return std::min<Duration>(cost / 8, 10ms); }

struct WriteCost {
  Duration time{};
  std::size_t acl_bytes = 0;        // that the scheme "auth" can add to the tree
  std::size_t ephemeral_bytes = 0;  // that the session gains, as ephemeral_bytes() counts them
};

/// `session_bytes`: of the ephemeral znodes that a close would delete.
WriteCost cost_of(const Request& request, std::size_t frame_bytes, const Identities& identities, std::size_t session_bytes);

}  // namespace faultline::zookeeper
