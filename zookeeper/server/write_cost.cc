// A connection may have waiting requests that take about 5 ms to apply, and the server 20 ms;
// beyond that, a connection with a waiting request is not read. Writes of more than about 3 ms
// enter the log one at a time. No rule of apply() depends on these bounds.
#include "zookeeper/server/write_cost.h"

#include <algorithm>

namespace faultline::zookeeper {
namespace {

// These values are rounded up from measurements with tests/zookeeper/stalls.py.
constexpr Duration per_operation = 3us;
constexpr Duration per_frame_byte = 2ns;
constexpr Duration per_id = 500ns;  // The cost of one identity or one ACL entry.
constexpr Duration per_expanded_byte = 5ns;
constexpr Duration per_ephemeral_byte = 15ns;

constexpr std::size_t sequence_digits = 10;

Duration times(std::size_t count, Duration each) { return static_cast<std::int64_t>(count) * each; }

}  // namespace

WriteCost cost_of(const Request& request, std::size_t frame_bytes, const Identities& identities,
                  std::size_t session_bytes) {
  WriteCost cost{.time = times(frame_bytes, per_frame_byte) + times(identities.size(), per_id)};
  const auto add = [&](const Operation& operation) {
    cost.time += per_operation + times(operation.acl.size(), per_id);
    cost.acl_bytes += expansion_bytes(operation.acl, identities);
    if (is_create(operation.code) && is_ephemeral(operation.mode))
      cost.ephemeral_bytes +=
          ephemeral_bytes(operation.path) + (is_sequential(operation.mode) ? sequence_digits : 0);
  };
  add(request.operation);
  for (const Operation& operation : request.multi) add(operation);

  cost.acl_bytes = std::min(cost.acl_bytes, acl_expansion_bytes_max);
  cost.time += times(cost.acl_bytes, per_expanded_byte);
  if (request.code() == OpCode::close) cost.time += times(session_bytes, per_ephemeral_byte);
  return cost;
}

}  // namespace faultline::zookeeper
