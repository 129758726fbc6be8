#include "broker/config/share_state.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/config/effective_config.h"
#include "broker/metadata/topic_name.h"

namespace faultline {

Outcome<> check_share_state_topic(const BrokerConfig& config, const metadata::ClusterImage& image) {
  const bool asks = config.share_state_replication_factor > 1 || config.share_state_min_isr > 1;
  const metadata::TopicImage* topic = image.topic(metadata::offsets_topic);
  if (!asks || config.is_alone() || topic == nullptr) return {};

  std::int32_t replicas = INT32_MAX;
  for (const metadata::PartitionRecord& partition : topic->partitions)
    replicas = std::min(replicas, static_cast<std::int32_t>(partition.replicas.size()));
  if (replicas < config.share_state_replication_factor) {
    return ApiError(protocol::ErrorCode::coordinator_not_available,
                    fmt::format("share.coordinator.state.topic.replication.factor is {}, but a "
                                "partition of {} has only {} replicas",
                                config.share_state_replication_factor, topic->name, replicas));
  }

  const std::int32_t minimum =
      effective_topic_config(config, image, topic->name).min_insync_replicas;
  if (minimum >= std::min(config.share_state_min_isr, replicas)) return {};
  return ApiError(
      protocol::ErrorCode::invalid_request,
      fmt::format("share.coordinator.state.topic.min.isr is {0}, but the state of share groups is "
                  "in {1}: run `faultline config set topic {1} min.insync.replicas={0}`",
                  config.share_state_min_isr, topic->name));
}

}  // namespace faultline
