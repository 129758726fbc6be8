// The two names of a partition. People, clients and the directory of its log use the topic's name. Brokers use the topic's id
// among each other: a topic that is deleted and created again has the same name, but is another topic.
#pragma once

#include <compare>
#include <cstdint>
#include <string>

#include "base/uuid.h"

namespace faultline {

struct TopicPartition {
  std::string topic;
  std::int32_t partition = 0;

  auto operator<=>(const TopicPartition&) const = default;
};

/// "orders-3", also the name of the directory of its log (broker/replica/partition_directories.h).
inline std::string to_string(const TopicPartition& partition) {
  return partition.topic + "-" + std::to_string(partition.partition);
}

struct TopicIdPartition {
  Uuid topic_id;
  std::int32_t partition = 0;

  auto operator<=>(const TopicIdPartition&) const = default;
};

}  // namespace faultline
