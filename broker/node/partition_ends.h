// Finds the high watermarks of partitions anywhere in the cluster. A coordinator needs them for the
// lag of its groups. It sends one ListOffsets request to each other leader.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "base/topic_partition.h"
#include "runtime/env.h"

namespace faultline {

class Broker;

using PartitionEnds = std::map<TopicPartition, std::optional<std::int64_t>>;

/// Fills in the high watermark of each partition in `ends`. A value stays empty if no leader gives
/// it within two seconds. Suspends.
void find_ends(Broker& broker, Env& env, PartitionEnds& ends);

}  // namespace faultline
