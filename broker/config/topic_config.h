// The settings of a topic, with Kafka's names and defaults. Only flush.messages is 1 here, so that an acknowledged write is on
// the disk. Settings for features that this broker does not have (compaction, recompression) are refused, and not accepted
// without effect.
#pragma once

#include <cstdint>
#include <string>

#include "broker/config/config_table.h"

namespace faultline {

struct TopicConfig {
  std::string cleanup_policy = "delete";
  std::string compression_type = "producer";
  std::string message_timestamp_type = "CreateTime";
  std::int64_t file_delete_delay_ms = 60'000;
  std::int64_t flush_messages = 1;
  std::int32_t index_interval_bytes = 4096;
  std::int32_t max_message_bytes = 1'048'588;
  std::int32_t min_insync_replicas = 1;
  std::int64_t retention_bytes = -1;
  std::int64_t retention_ms = 604'800'000;
  std::int32_t segment_bytes = 1 << 30;
  std::int64_t segment_ms = 604'800'000;
  bool unclean_leader_election_enable = false;

  bool operator==(const TopicConfig&) const = default;
};

const ConfigTable<TopicConfig>& topic_config_table();

}  // namespace faultline
