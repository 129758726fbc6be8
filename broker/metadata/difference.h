// Difference: says which partitions may differ between two states of a ClusterImage, so that the
// work for a change does not depend on the size of the cluster.
//
// A partition's state includes its topic's name and settings, the brokers' settings, from which it
// gets its defaults, and the brokers' status. The answer may name too much, but never too little:
// if the image has moved on without note(), as after a snapshot, it names everything.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include "base/topic_partition.h"
#include "broker/metadata/image.h"

namespace faultline::metadata {

/// The partitions from `first` to `last`, both included, in the order of their ids.
struct PartitionRange {
  TopicIdPartition first;
  TopicIdPartition last;

  static PartitionRange all();
  static PartitionRange of(const Uuid& topic) { return {{topic, 0}, {topic, INT32_MAX}}; }

  bool operator==(const PartitionRange&) const = default;
};

/// Returns the first partition of the image whose id is at least `from`. A walk that continues in
/// this way stays valid when the image changes.
std::optional<TopicIdPartition> first_partition_from(const ClusterImage& image,
                                                     const TopicIdPartition& from);

class Difference {
 public:
  /// Adds the effect of `records`, which are about to be applied to `image`.
  void note(const ClusterImage& image, std::span<const Record> records);
  void note_everything();

  /// Returns disjoint ranges with all partitions that were added, changed or removed since the last
  /// call. The first call returns all partitions.
  std::vector<PartitionRange> take(const ClusterImage& image);

 private:
  void note(const ClusterImage& image, const Record& record);

  std::int64_t noted_until_ = 0;  // The image's applied() once it has all records that were noted.
  bool is_everything_ = true;
  std::set<Uuid> topics_;
  std::set<TopicIdPartition> partitions_;
};

}  // namespace faultline::metadata
