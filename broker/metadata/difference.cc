#include "broker/metadata/difference.h"

#include <algorithm>
#include <utility>
#include <variant>

namespace faultline::metadata {

PartitionRange PartitionRange::all() {
  return {{Uuid(), 0}, {Uuid::of(UINT64_MAX, UINT64_MAX), INT32_MAX}};
}

std::optional<TopicIdPartition> first_partition_from(const ClusterImage& image,
                                                     const TopicIdPartition& from) {
  for (auto at = image.topics().lower_bound(from.topic_id); at != image.topics().end(); ++at) {
    const std::int32_t index = at->first == from.topic_id ? from.partition : 0;
    if (index < std::ssize(at->second.partitions)) return TopicIdPartition{at->first, index};
  }
  return std::nullopt;
}

void Difference::note(const ClusterImage& image, std::span<const Record> records) {
  if (image.applied() != noted_until_) note_everything();
  noted_until_ = image.applied() + std::ssize(records);
  for (const Record& record : records) {
    if (is_everything_) return;
    note(image, record);
  }
}

void Difference::note(const ClusterImage& image, const Record& record) {
  if (const auto* partition = std::get_if<PartitionRecord>(&record)) {
    partitions_.insert({partition->topic_id, partition->partition});
  } else if (const auto* removal = std::get_if<RemoveTopicRecord>(&record)) {
    topics_.insert(removal->topic_id);
  } else if (const auto* setting = std::get_if<ConfigRecord>(&record)) {
    if (setting->scope == ConfigScope::broker) note_everything();
    if (setting->scope != ConfigScope::topic) return;
    // A topic that these records create is not in the image yet. Its partitions have records too.
    if (const TopicImage* topic = image.topic(setting->name)) topics_.insert(topic->id);
  } else if (std::holds_alternative<BrokerRecord>(record) ||
             std::holds_alternative<RemoveBrokerRecord>(record)) {
    note_everything();
  }
}

void Difference::note_everything() { is_everything_ = true; }

std::vector<PartitionRange> Difference::take(const ClusterImage& image) {
  if (std::exchange(noted_until_, image.applied()) != image.applied()) note_everything();
  const std::set<Uuid> topics = std::exchange(topics_, {});
  const std::set<TopicIdPartition> partitions = std::exchange(partitions_, {});
  if (std::exchange(is_everything_, false)) return {PartitionRange::all()};

  std::vector<PartitionRange> ranges;
  ranges.reserve(topics.size() + partitions.size());
  for (const TopicIdPartition& id : partitions) {
    if (!topics.contains(id.topic_id)) ranges.push_back({id, id});
  }
  for (const Uuid& topic : topics) ranges.push_back(PartitionRange::of(topic));
  return ranges;
}

}  // namespace faultline::metadata
