// place_replicas(): chooses the brokers for the replicas of new partitions.
//
// A partition's replicas are on distinct brokers, and every rack gets one replica before any rack
// gets a second. First replicas (the preferred leaders) are assigned round-robin, from a random
// start. The second replica leads when the first dies, so the partitions of one leader use all
// brokers in turn as their second replica, as far as the racks allow. Each further replica goes to
// the broker that shares the fewest partitions with the brokers already chosen. So a dead broker's
// leaderships, and the work of copying its replicas again, spread evenly over the other brokers.
// Each call uses a new random order of the brokers, which spreads small topics.
//
// Brokers that are down get replicas only if there are too few active brokers, and never get the
// first replica. They are not in the new ISR, and the partition commits nothing while the ISR is
// below its minimum. Cordoned brokers get no replicas (KIP-1066).
#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "base/random.h"
#include "broker/metadata/image.h"
#include "broker/protocol/outcome.h"

namespace faultline::controller {

/// Returns the replicas of `partitions` new partitions, each with its preferred leader first.
/// Errors: INVALID_REPLICATION_FACTOR, if fewer than `replication` brokers are registered and not
/// `cordoned`, or none of those is active.
Outcome<std::vector<std::vector<metadata::BrokerId>>> place_replicas(
    const metadata::ClusterImage& image, std::int32_t partitions, std::int32_t replication,
    RandomStream& random, const std::set<metadata::BrokerId>& cordoned = {});

/// Returns whether the broker has cordoned.log.dirs=* in the metadata. A broker that is cordoned by
/// its file or by a list of paths reports that in its heartbeats instead.
bool is_cordoned_in(const metadata::ClusterImage& image, metadata::BrokerId broker);

}  // namespace faultline::controller
