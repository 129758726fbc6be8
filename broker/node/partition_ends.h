// Finds the bounds of partitions anywhere in the cluster. A coordinator needs them for the lag of
// its groups. Each function suspends, and sends one request to each other leader. A value stays
// empty if no leader gives it within two seconds.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "base/topic_partition.h"
#include "broker/replica/replication/epoch_cache.h"
#include "runtime/env.h"

namespace faultline {

class Broker;

using PartitionEnds = std::map<TopicPartition, std::optional<std::int64_t>>;
/// The key has a leader epoch.
using EpochEnds =
    std::map<std::pair<TopicPartition, std::int32_t>, std::optional<replication::EpochEnd>>;

/// Fills in the high watermark of each partition.
void find_ends(Broker& broker, Env& env, PartitionEnds& ends);
/// Fills in the log start offset of each partition.
void find_starts(Broker& broker, Env& env, PartitionEnds& starts);
/// Fills in where each epoch ends in the leader's log (KIP-101).
void find_epoch_ends(Broker& broker, Env& env, EpochEnds& ends);

}  // namespace faultline
