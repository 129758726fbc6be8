// ConsumerGroupDescribe returns the epochs, members and assignments of KIP-848 groups.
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

struct ConsumerGroupDescribeRequest {
  static constexpr ApiKey api_key = ApiKey::consumer_group_describe;

  std::vector<std::string> group_ids;
  bool include_authorized_operations = false;

  bool operator==(const ConsumerGroupDescribeRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("group_ids", &Self::group_ids),
                      field("include_authorized_operations", &Self::include_authorized_operations));
  }
};

struct ConsumerGroupDescribeResponse {
  static constexpr ApiKey api_key = ApiKey::consumer_group_describe;

  struct TopicPartitions {
    Uuid topic_id;
    std::string topic_name;
    std::vector<std::int32_t> partitions;

    bool operator==(const TopicPartitions&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("topic_id", &Self::topic_id), field("topic_name", &Self::topic_name),
                        field("partitions", &Self::partitions));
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

  struct Group {
    struct Member {
      std::string member_id;
      std::optional<std::string> instance_id;
      std::optional<std::string> rack_id;
      std::int32_t member_epoch = 0;
      std::string client_id;
      std::string client_host;
      std::vector<std::string> subscribed_topic_names;
      std::optional<std::string> subscribed_topic_regex;
      Assignment assignment;
      Assignment target_assignment;
      std::int8_t member_type = -1;

      bool operator==(const Member&) const = default;

      template <class Self>
      static constexpr auto fields() {
        return field_list(
            field("member_id", &Self::member_id), field("instance_id", &Self::instance_id),
            field("rack_id", &Self::rack_id), field("member_epoch", &Self::member_epoch),
            field("client_id", &Self::client_id), field("client_host", &Self::client_host),
            field("subscribed_topic_names", &Self::subscribed_topic_names),
            field("subscribed_topic_regex", &Self::subscribed_topic_regex),
            field("assignment", &Self::assignment),
            field("target_assignment", &Self::target_assignment),
            field("member_type", &Self::member_type, since(1)));
      }
    };

    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message;
    std::string group_id;
    std::string group_state;
    std::int32_t group_epoch = 0;
    std::int32_t assignment_epoch = 0;
    std::string assignor_name;
    std::vector<Member> members;
    std::int32_t authorized_operations = INT32_MIN;

    bool operator==(const Group&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(
          field("error_code", &Self::error_code), field("error_message", &Self::error_message),
          field("group_id", &Self::group_id), field("group_state", &Self::group_state),
          field("group_epoch", &Self::group_epoch),
          field("assignment_epoch", &Self::assignment_epoch),
          field("assignor_name", &Self::assignor_name), field("members", &Self::members),
          field("authorized_operations", &Self::authorized_operations));
    }
  };

  std::int32_t throttle_time_ms = 0;
  std::vector<Group> groups;

  bool operator==(const ConsumerGroupDescribeResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("throttle_time_ms", &Self::throttle_time_ms),
                      field("groups", &Self::groups));
  }
};

}  // namespace faultline::protocol
