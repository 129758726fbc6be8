// JoinGroup: a member enters a classic group. The response is held back until all members have
// joined the new generation.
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

struct JoinGroupRequest {
  static constexpr ApiKey api_key = ApiKey::join_group;

  struct Protocol {
    std::string name;
    Blob metadata;

    bool operator==(const Protocol&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("name", &Self::name), field("metadata", &Self::metadata));
    }
  };

  std::string group_id;
  std::int32_t session_timeout_ms = 0;
  std::int32_t rebalance_timeout_ms = -1;
  std::string member_id;
  std::optional<std::string> group_instance_id;
  std::string protocol_type;
  std::vector<Protocol> protocols;
  std::optional<std::string> reason;

  bool operator==(const JoinGroupRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(
        field("group_id", &Self::group_id), field("session_timeout_ms", &Self::session_timeout_ms),
        field("rebalance_timeout_ms", &Self::rebalance_timeout_ms, since(1)),
        field("member_id", &Self::member_id),
        field("group_instance_id", &Self::group_instance_id, since(5)),
        field("protocol_type", &Self::protocol_type), field("protocols", &Self::protocols),
        field("reason", &Self::reason, since(8)));
  }
};

struct JoinGroupResponse {
  static constexpr ApiKey api_key = ApiKey::join_group;

  struct Member {
    std::string member_id;
    std::optional<std::string> group_instance_id;
    Blob metadata;

    bool operator==(const Member&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("member_id", &Self::member_id),
                        field("group_instance_id", &Self::group_instance_id, since(5)),
                        field("metadata", &Self::metadata));
    }
  };

  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::int32_t generation_id = -1;
  std::optional<std::string> protocol_type;
  std::optional<std::string> protocol_name;
  std::string leader;
  bool skip_assignment = false;
  std::string member_id;
  std::vector<Member> members;

  bool operator==(const JoinGroupResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(
        field("throttle_time_ms", &Self::throttle_time_ms, since(2)),
        field("error_code", &Self::error_code), field("generation_id", &Self::generation_id),
        field("protocol_type", &Self::protocol_type, since(7)),
        field("protocol_name", &Self::protocol_name, nullable(7)), field("leader", &Self::leader),
        field("skip_assignment", &Self::skip_assignment, since(9)),
        field("member_id", &Self::member_id), field("members", &Self::members));
  }
};

}  // namespace faultline::protocol
