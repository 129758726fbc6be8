// Finds the lag of share-partitions (KIP-1226): the offsets that a group would still get from the
// log as it is now. The log may have lost its start or its end since the state was stored.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>

#include "base/topic_partition.h"
#include "broker/coordinator/group/share/share_position.h"
#include "runtime/env.h"

namespace faultline {

class Broker;

struct ShareLag {
  TopicPartition partition;
  group::SharePosition position;
  std::optional<std::int64_t> lag{};
};

/// Fills in each lag, and moves a start offset back where the next fetch would do so. A lag stays
/// empty if the partition's leader does not respond. Suspends.
void find_share_lags(Broker& broker, Env& env, std::deque<ShareLag>& lags);

}  // namespace faultline
