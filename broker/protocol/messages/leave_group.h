// LeaveGroup removes members from a classic group. Since version 3, an administrator can use it to
// remove static members (KIP-345).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "codec/codec.h"
#include "codec/schema.h"

namespace faultline::protocol {

struct LeaveGroupRequest {
  static constexpr ApiKey api_key = ApiKey::leave_group;

  struct Member {
    std::string member_id;
    std::optional<std::string> group_instance_id;
    std::optional<std::string> reason;

    bool operator==(const Member&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("member_id", &Self::member_id),
                        field("group_instance_id", &Self::group_instance_id),
                        field("reason", &Self::reason, since(5)));
    }
  };

  std::string group_id;
  std::string member_id;
  std::vector<Member> members;

  bool operator==(const LeaveGroupRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("group_id", &Self::group_id),
                      field("member_id", &Self::member_id, until(2)),
                      field("members", &Self::members, since(3)));
  }
};

struct LeaveGroupResponse {
  static constexpr ApiKey api_key = ApiKey::leave_group;

  struct Member {
    std::string member_id;
    std::optional<std::string> group_instance_id;
    ErrorCode error_code = ErrorCode::none;

    bool operator==(const Member&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("member_id", &Self::member_id),
                        field("group_instance_id", &Self::group_instance_id),
                        field("error_code", &Self::error_code));
    }
  };

  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::vector<Member> members;

  bool operator==(const LeaveGroupResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("throttle_time_ms", &Self::throttle_time_ms, since(1)),
                      field("error_code", &Self::error_code),
                      field("members", &Self::members, since(3)));
  }
};

}  // namespace faultline::protocol
