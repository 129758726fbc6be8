// A member of a share group (KIP-932) joins, receives partitions and leaves with
// ShareGroupHeartbeat, in which a null field is unchanged. ShareGroupDescribe shows the members.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "broker/protocol/messages/consumer_group_describe.h"
#include "broker/protocol/messages/consumer_group_heartbeat.h"
#include "codec/schema.h"

namespace faultline::protocol {

struct ShareGroupHeartbeatRequest {
  static constexpr ApiKey api_key = ApiKey::share_group_heartbeat;

  std::string group_id{};
  std::string member_id{};
  std::int32_t member_epoch = 0;
  std::optional<std::string> rack_id{};
  std::optional<std::vector<std::string>> subscribed_topic_names{};

  bool operator==(const ShareGroupHeartbeatRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("group_id", &Self::group_id), field("member_id", &Self::member_id),
                      field("member_epoch", &Self::member_epoch), field("rack_id", &Self::rack_id),
                      field("subscribed_topic_names", &Self::subscribed_topic_names));
  }
};

struct ShareGroupHeartbeatResponse {
  static constexpr ApiKey api_key = ApiKey::share_group_heartbeat;

  using Assignment = ConsumerGroupHeartbeatResponse::Assignment;

  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message{};
  std::optional<std::string> member_id{};
  std::int32_t member_epoch = 0;
  std::int32_t heartbeat_interval_ms = 0;
  std::optional<Assignment> assignment{};

  bool operator==(const ShareGroupHeartbeatResponse&) const = default;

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

struct ShareGroupDescribeRequest {
  static constexpr ApiKey api_key = ApiKey::share_group_describe;

  std::vector<std::string> group_ids{};
  bool include_authorized_operations = false;

  bool operator==(const ShareGroupDescribeRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("group_ids", &Self::group_ids),
                      field("include_authorized_operations", &Self::include_authorized_operations));
  }
};

struct ShareGroupDescribeResponse {
  static constexpr ApiKey api_key = ApiKey::share_group_describe;

  struct Group {
    struct Member {
      using Assignment = ConsumerGroupDescribeResponse::Assignment;

      std::string member_id{};
      std::optional<std::string> rack_id{};
      std::int32_t member_epoch = 0;
      std::string client_id{};
      std::string client_host{};
      std::vector<std::string> subscribed_topic_names{};
      Assignment assignment{};

      bool operator==(const Member&) const = default;

      template <class Self>
      static constexpr auto fields() {
        return field_list(field("member_id", &Self::member_id), field("rack_id", &Self::rack_id),
                          field("member_epoch", &Self::member_epoch),
                          field("client_id", &Self::client_id),
                          field("client_host", &Self::client_host),
                          field("subscribed_topic_names", &Self::subscribed_topic_names),
                          field("assignment", &Self::assignment));
      }
    };

    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message{};
    std::string group_id{};
    std::string group_state{};
    std::int32_t group_epoch = 0;
    std::int32_t assignment_epoch = 0;
    std::string assignor_name{};
    std::vector<Member> members{};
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
  std::vector<Group> groups{};

  bool operator==(const ShareGroupDescribeResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("throttle_time_ms", &Self::throttle_time_ms),
                      field("groups", &Self::groups));
  }
};

}  // namespace faultline::protocol
