// place_replicas(): chooses the brokers for the replicas of new partitions.
//
// Replicas of a partition lie on distinct brokers, and on as many racks as there are before a rack gets a second one. First
// replicas (the preferred leaders) go round all brokers, from a random start. The second replica leads when the first dies, so
// the partitions of one leader take all brokers in turn for it, as far as the racks allow. A further replica goes to the broker
// that shares the fewest partitions with those before it. So the leaderships of a dead broker, and the work of copying its
// replicas anew, spread evenly over the others. Each call draws another order of the brokers, which spreads small topics.
//
// Brokers that are down get replicas only where the active ones are too few, and never the first. They are not in the new ISR, so
// the partition commits nothing while that is below its minimum.
#pragma once

#include <cstdint>
#include <vector>

#include "base/random.h"
#include "broker/metadata/image.h"
#include "broker/protocol/outcome.h"

namespace faultline::controller {

/// The replicas of `partitions` new partitions, those to lead first.
/// Errors: INVALID_REPLICATION_FACTOR, if fewer than `replication` brokers are registered, or none is active.
Outcome<std::vector<std::vector<metadata::BrokerId>>> place_replicas(const metadata::ClusterImage& image, std::int32_t partitions,
                                                                     std::int32_t replication, RandomStream& random);

}  // namespace faultline::controller
