// A partition can be identified in two ways. People, clients and log directories use the topic's
// name. Requests between brokers use the topic's id, because a topic that is deleted and created
// again has the same name but is a different topic.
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

/// Returns text such as "orders-3", which is also the name of the log's directory
/// (broker/replica/partition_directories.h).
inline std::string to_string(const TopicPartition& partition) {
  return partition.topic + "-" + std::to_string(partition.partition);
}

struct TopicIdPartition {
  Uuid topic_id;
  std::int32_t partition = 0;

  auto operator<=>(const TopicIdPartition&) const = default;
};

}  // namespace faultline
