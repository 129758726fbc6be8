#include "broker/config/internal_topics.h"

#include <string>

#include "broker/metadata/topic_name.h"

namespace faultline {

protocol::CreateTopicsRequest::Topic internal_topic(const BrokerConfig& config,
                                                    std::string_view name) {
  const bool offsets = name == metadata::offsets_topic;
  const std::int32_t replicas = offsets ? config.offsets_topic_replication_factor
                                        : config.transaction_state_log_replication_factor;
  const std::int32_t segment_bytes =
      offsets ? config.offsets_topic_segment_bytes : config.transaction_state_log_segment_bytes;

  protocol::CreateTopicsRequest::Topic topic;
  topic.name = name;
  topic.num_partitions =
      offsets ? config.offsets_topic_num_partitions : config.transaction_state_log_num_partitions;
  topic.replication_factor = static_cast<std::int16_t>(config.is_alone() ? 1 : replicas);

  topic.configs = {{"cleanup.policy", "compact"},
                   {"compression.type", "producer"},
                   {"segment.bytes", std::to_string(segment_bytes)},
                   {"unclean.leader.election.enable", "false"}};
  if (config.own.syncs_internal_topics)
    topic.configs.insert(topic.configs.begin() + 2, {"flush.messages", "1"});
  if (!offsets)
    topic.configs.push_back(
        {"min.insync.replicas", std::to_string(config.transaction_state_log_min_isr)});
  if (offsets && config.share_state_min_isr > config.topic_defaults.min_insync_replicas)
    topic.configs.push_back({"min.insync.replicas", std::to_string(config.share_state_min_isr)});
  return topic;
}

}  // namespace faultline
