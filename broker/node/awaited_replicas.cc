#include "broker/node/awaited_replicas.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/sort.h"
#include "broker/catalog/bugs.h"
#include "broker/node/broker.h"

namespace faultline {

std::string awaited_replicas(Broker& broker) {
  // Known bug: containers that are replaced in turn remove the last copy of their records.
  if (bug(bugs::ready_before_replicas)) return {};

  if (!broker.config().has_broker_role()) return {};
  const std::int32_t self = broker.node_id();
  std::vector<TopicIdPartition> offline = broker.replicas().offline();
  sort_range(offline);
  std::size_t count = 0;
  std::string first;
  for (const auto& [id, topic] : broker.image().topics()) {
    for (const metadata::PartitionRecord& partition : topic.partitions) {
      // A replica that a reassignment adds is a copy beyond those that the partition had.
      const bool is_awaited =
          partition.leader != metadata::no_broker && metadata::contains(partition.replicas, self) &&
          !metadata::contains(partition.isr, self) && !metadata::contains(partition.adding, self) &&
          !std::ranges::binary_search(offline, TopicIdPartition{id, partition.partition});
      if (is_awaited && count++ == 0)
        first =
            fmt::format("{}-{} from broker {}", topic.name, partition.partition, partition.leader);
    }
  }
  if (count == 0) return {};
  return fmt::format("the broker still copies {}{}", first,
                     count == 1 ? "" : fmt::format(", and {} more", count - 1));
}

}  // namespace faultline
