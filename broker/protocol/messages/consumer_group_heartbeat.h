// A member of a KIP-848 group uses only ConsumerGroupHeartbeat to join, receive partitions, give
// them up and leave. A null field means that the value is unchanged.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/uuid.h"
#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "codec/codec.h"
#include "codec/schema.h"

namespace faultline::protocol {

struct ConsumerGroupHeartbeatRequest {
  static constexpr ApiKey api_key = ApiKey::consumer_group_heartbeat;

  struct TopicPartitions {
    Uuid topic_id;
    std::vector<std::int32_t> partitions;

    bool operator==(const TopicPartitions&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("topic_id", &Self::topic_id), field("partitions", &Self::partitions));
    }
  };

  std::string group_id;
  std::string member_id;
  std::int32_t member_epoch = 0;
  std::optional<std::string> instance_id;
  std::optional<std::string> rack_id;
  std::int32_t rebalance_timeout_ms = -1;
  std::optional<std::vector<std::string>> subscribed_topic_names;
  std::optional<std::string> subscribed_topic_regex;
  std::optional<std::string> server_assignor;
  std::optional<std::vector<TopicPartitions>> topic_partitions;

  bool operator==(const ConsumerGroupHeartbeatRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("group_id", &Self::group_id), field("member_id", &Self::member_id),
                      field("member_epoch", &Self::member_epoch),
                      field("instance_id", &Self::instance_id), field("rack_id", &Self::rack_id),
                      field("rebalance_timeout_ms", &Self::rebalance_timeout_ms),
                      field("subscribed_topic_names", &Self::subscribed_topic_names),
                      field("subscribed_topic_regex", &Self::subscribed_topic_regex, since(1)),
                      field("server_assignor", &Self::server_assignor),
                      field("topic_partitions", &Self::topic_partitions));
  }
};

struct ConsumerGroupHeartbeatResponse {
  static constexpr ApiKey api_key = ApiKey::consumer_group_heartbeat;

  struct TopicPartitions {
    Uuid topic_id;
    std::vector<std::int32_t> partitions;

    bool operator==(const TopicPartitions&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("topic_id", &Self::topic_id), field("partitions", &Self::partitions));
    }
  };

  struct Assignment {
    std::vector<TopicPartitions> topic_partitions;

    bool operator==(const Assignment&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("topic_partitions", &Self::topic_partitions));
    }
  };

  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message;
  std::optional<std::string> member_id;
  std::int32_t member_epoch = 0;
  std::int32_t heartbeat_interval_ms = 0;
  std::optional<Assignment> assignment;

  bool operator==(const ConsumerGroupHeartbeatResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(
        field("throttle_time_ms", &Self::throttle_time_ms), field("error_code", &Self::error_code),
        field("error_message", &Self::error_message), field("member_id", &Self::member_id),
        field("member_epoch", &Self::member_epoch),
        field("heartbeat_interval_ms", &Self::heartbeat_interval_ms),
        field("assignment", &Self::assignment));
  }
};

}  // namespace faultline::protocol
