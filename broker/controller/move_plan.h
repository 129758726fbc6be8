// Plans of moves: where replicas should be so that brokers are evenly loaded, or some brokers have none. A plan depends only on
// what any Kafka cluster tells its clients, and counts replicas, not bytes.
//
// A plan keeps the number of each partition's replicas, and never lets a partition lie on fewer racks while a broker of another
// rack could take its replica. A change of the preferred leader only reorders replicas, and copies nothing.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/topic_partition.h"

namespace faultline::controller {

/// The replicas of partitions, each with its preferred leader first.
using Assignment = std::map<TopicPartition, std::vector<std::int32_t>>;

struct ClusterLayout {
  Assignment partitions;
  std::map<std::int32_t, std::string> racks;  // of brokers; one that is not here is in the rack without a name
  std::set<std::int32_t> serving;             // the brokers that can take replicas
};

/// Spreads partitions over as many racks as they can have, and then evens out the replicas and the preferred leaders of the
/// serving brokers. Replicas on other brokers stay. Returns: the partitions that change.
Assignment plan_balance(const ClusterLayout& layout);

/// Replaces each replica on a broker of `leaving`, and moves no other. With `may_shrink`, a partition that is on all other
/// serving brokers already loses the replica instead. Returns: the partitions that change.
/// Errors: invalid_argument (a partition for which there is no broker).
Result<Assignment> plan_drain(ClusterLayout layout, const std::set<std::int32_t>& leaving, bool may_shrink);

}  // namespace faultline::controller
