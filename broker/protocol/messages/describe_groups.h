// DescribeGroups returns the state, protocol and members of classic groups. Version 6 returns an
// error for an unknown group.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "codec/codec.h"
#include "codec/schema.h"

namespace faultline::protocol {

struct DescribeGroupsRequest {
  static constexpr ApiKey api_key = ApiKey::describe_groups;

  std::vector<std::string> groups;
  bool include_authorized_operations = false;

  bool operator==(const DescribeGroupsRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(
        field("groups", &Self::groups),
        field("include_authorized_operations", &Self::include_authorized_operations, since(3)));
  }
};

struct DescribeGroupsResponse {
  static constexpr ApiKey api_key = ApiKey::describe_groups;

  struct Group {
    struct Member {
      std::string member_id;
      std::optional<std::string> group_instance_id;
      std::string client_id;
      std::string client_host;
      Blob member_metadata;
      Blob member_assignment;

      bool operator==(const Member&) const = default;

      template <class Self>
      static constexpr auto fields() {
        return field_list(field("member_id", &Self::member_id),
                          field("group_instance_id", &Self::group_instance_id, since(4)),
                          field("client_id", &Self::client_id),
                          field("client_host", &Self::client_host),
                          field("member_metadata", &Self::member_metadata),
                          field("member_assignment", &Self::member_assignment));
      }
    };

    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message;
    std::string group_id;
    std::string group_state;
    std::string protocol_type;
    std::string protocol_data;
    std::vector<Member> members;
    std::int32_t authorized_operations = INT32_MIN;

    bool operator==(const Group&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(
          field("error_code", &Self::error_code),
          field("error_message", &Self::error_message, since(6)),
          field("group_id", &Self::group_id), field("group_state", &Self::group_state),
          field("protocol_type", &Self::protocol_type),
          field("protocol_data", &Self::protocol_data), field("members", &Self::members),
          field("authorized_operations", &Self::authorized_operations, since(3)));
    }
  };

  std::int32_t throttle_time_ms = 0;
  std::vector<Group> groups;

  bool operator==(const DescribeGroupsResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("throttle_time_ms", &Self::throttle_time_ms, since(1)),
                      field("groups", &Self::groups));
  }
};

}  // namespace faultline::protocol
