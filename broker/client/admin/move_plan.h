// Plans replica moves that balance the brokers' load, or that remove all replicas from some
// brokers. A plan depends only on what any Kafka cluster tells its clients, and counts replicas,
// not bytes.
//
// A plan preserves each partition's replica count. It reduces the number of racks that a partition
// spans only if no broker in another rack can take the replica. Changing the preferred leader only
// reorders replicas, and copies nothing.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/topic_partition.h"

namespace faultline::client {

/// The replicas of each partition, with the preferred leader first.
using Assignment = std::map<TopicPartition, std::vector<std::int32_t>>;

struct ClusterLayout {
  Assignment partitions;
  /// The rack of each broker. An unlisted broker is in the unnamed rack.
  std::map<std::int32_t, std::string> racks;
  std::set<std::int32_t> serving;  // The brokers that can take replicas.
};

/// Spreads partitions over as many racks as they can have, and then evens out the replicas and the
/// preferred leaders of the serving brokers. Replicas on other brokers stay. Returns: the
/// partitions that change.
Assignment plan_balance(const ClusterLayout& layout);

/// Replaces each replica on a broker in `leaving`, and moves no other replica. With `may_shrink`, a
/// partition that is already on all other serving brokers loses the replica instead. Returns: the
/// partitions that change.
/// Errors: invalid_argument (no broker can take a replica).
Result<Assignment> plan_drain(ClusterLayout layout, const std::set<std::int32_t>& leaving,
                              bool may_shrink);

}  // namespace faultline::client
