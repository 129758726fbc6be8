// Determines whether a cluster is stable. Conformance scripts need a stable cluster, because only
// then does each request have a single correct response.
#pragma once

#include <cstdint>
#include <span>

#include "base/time.h"

namespace faultline::harness {

struct RunningServer;
struct RunState;

struct Stability {
  /// Grows with each fault, each start of a server, and each election of the quorum.
  std::uint64_t disturbances = 0;
  /// No fault is in force, and all brokers serve.
  bool is_healthy = false;
  /// The cluster is healthy, all servers have the same metadata, and no partition waits for a
  /// replica or for its preferred leader.
  bool is_settled = false;
  /// The time at which the cluster was first seen to be settled after its last disturbance.
  Time settled_since{};
};

/// `servers` are the servers that are running and serving.
Stability stability_of(const RunState& state, std::span<const RunningServer> servers);

}  // namespace faultline::harness
