// The settings of a topic, with Kafka's names and defaults. The only different default is
// flush.messages=1, so that an acknowledged write is on disk. The broker knows every setting of
// Kafka 4, because tools send them all. It refuses values that ask for an unsupported feature
// (tiered storage).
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
  std::int64_t flush_ms = INT64_MAX;
  std::string follower_replication_throttled_replicas;
  std::string leader_replication_throttled_replicas;
  std::int32_t max_decompressed_message_bytes = 2'147'483'639;
  std::int64_t message_timestamp_after_max_ms = 3'600'000;
  std::int64_t message_timestamp_before_max_ms = INT64_MAX;
  std::int64_t delete_retention_ms = 86'400'000;
  std::int64_t max_compaction_lag_ms = INT64_MAX;
  std::string min_cleanable_dirty_ratio = "0.5";
  std::int64_t min_compaction_lag_ms = 0;
  bool errors_deadletterqueue_group_enable = false;
  // These settings have no effect. They are only checked and stored.
  std::int32_t compression_gzip_level = -1;
  std::int32_t compression_lz4_level = 9;
  std::int32_t compression_zstd_level = 3;
  std::int64_t local_retention_bytes = -2;
  std::int64_t local_retention_ms = -2;
  bool preallocate = false;
  std::int64_t remote_copy_lag_bytes = -1;
  std::int64_t remote_copy_lag_ms = 0;
  bool remote_log_copy_disable = false;
  bool remote_log_delete_on_disable = false;
  bool remote_storage_enable = false;
  std::int32_t segment_index_bytes = 10'485'760;
  std::int64_t segment_jitter_ms = 0;

  /// These return whether cleanup.policy includes "compact" or "delete", respectively.
  bool compacts() const { return cleanup_policy.find("compact") != std::string::npos; }
  bool deletes() const { return cleanup_policy.find("delete") != std::string::npos; }

  bool operator==(const TopicConfig&) const = default;
};

const ConfigTable<TopicConfig>& topic_config_table();

}  // namespace faultline
