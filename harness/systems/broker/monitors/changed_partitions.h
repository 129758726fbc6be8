// ChangedPartitions serves a monitor that keeps a summary of each partition, which it derives from
// the newest metadata and the running replicas. It says which summaries are out of date.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "base/sort.h"
#include "harness/systems/broker/monitors/watched_cluster.h"

namespace faultline::harness {

class ChangedPartitions {
 public:
  explicit ChangedPartitions(WatchedCluster& cluster)
      : cluster_(cluster), changes_(cluster.replicas()) {}

  /// Calls `update(topic, record)` for each partition whose replicas have changed since the last
  /// call. If the metadata or the running servers have changed, it calls `forget_all()` first, and
  /// then updates every partition.
  /// Requires: `servers` is not empty, and the ReplicaTable is up to date.
  template <class ForgetAll, class Update>
  void take(RunningServers servers, ForgetAll&& forget_all, Update&& update) {
    ids_.clear();
    for (const RunningServer& server : servers) {
      changes_.take(server, [this](const Partition& partition) {
        ids_.push_back(partition.id());
        return Recheck::if_changed;
      });
    }

    const RunningServer& source = *best_informed(servers);
    const metadata::ClusterImage& image = source.broker->image();
    const Context context{ImageVersion::of(source), cluster_.replicas().turnover()};
    if (std::exchange(context_, context) != context || !cluster_.skips_unchanged()) {
      forget_all();
      for (const auto& [id, topic] : image.topics()) {
        for (const metadata::PartitionRecord& record : topic.partitions) update(topic, record);
      }
      return;
    }

    sort_range(ids_);
    ids_.erase(std::ranges::unique(ids_).begin(), ids_.end());
    for (const TopicIdPartition& id : ids_) {
      if (const auto* const record = image.partition(id.topic_id, id.partition))
        update(*image.topic(id.topic_id), *record);
    }
  }

 private:
  struct Context {
    ImageVersion image{};
    std::uint64_t turnover = 0;

    bool operator==(const Context&) const = default;
  };

  WatchedCluster& cluster_;
  ReplicaTable::Changes changes_;
  Context context_;
  std::vector<TopicIdPartition> ids_;
};

}  // namespace faultline::harness
