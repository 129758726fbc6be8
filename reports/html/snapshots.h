// Snapshots of all replicas' logs at a few instants. Each includes the offsets that a replica lost
// at that very instant.
#pragma once

#include <span>
#include <vector>

#include "reports/html/diagram.h"

namespace faultline::reports {

struct Snapshot {
  struct Replica {
    ReplicaState state{};
    /// The offsets that the replica has just lost, by truncation or power loss.
    std::int64_t lost_from = 0;
    std::int64_t lost_until = 0;
  };

  Time at{};
  std::vector<Replica> replicas{};  // The replicas, sorted by name.
};

/// Returns a snapshot at each of the ascending `instants`, at the losses nearest to them, and after
/// the last change.
std::vector<Snapshot> snapshots_of(const LogTimeline& log, std::span<const Time> instants);

}  // namespace faultline::reports
