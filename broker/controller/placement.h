// place_replicas(): chooses the brokers for the replicas of new partitions.
//
// Replicas of a partition lie on distinct brokers, and on as many racks as there are before a rack gets a second one. First
// replicas (the preferred leaders) go round all racks, and within a rack round its brokers, from a random start, so that
// leadership and load spread evenly where racks are of equal size.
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
