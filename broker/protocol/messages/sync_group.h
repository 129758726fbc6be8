// With SyncGroup, the leader of a classic group submits all assignments, and each member receives
// its own assignment.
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

struct SyncGroupRequest {
  static constexpr ApiKey api_key = ApiKey::sync_group;

  struct Assignment {
    std::string member_id;
    Blob assignment;

    bool operator==(const Assignment&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("member_id", &Self::member_id),
                        field("assignment", &Self::assignment));
    }
  };

  std::string group_id;
  std::int32_t generation_id = 0;
  std::string member_id;
  std::optional<std::string> group_instance_id;
  std::optional<std::string> protocol_type;
  std::optional<std::string> protocol_name;
  std::vector<Assignment> assignments;

  bool operator==(const SyncGroupRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("group_id", &Self::group_id),
                      field("generation_id", &Self::generation_id),
                      field("member_id", &Self::member_id),
                      field("group_instance_id", &Self::group_instance_id, since(3)),
                      field("protocol_type", &Self::protocol_type, since(5)),
                      field("protocol_name", &Self::protocol_name, since(5)),
                      field("assignments", &Self::assignments));
  }
};

struct SyncGroupResponse {
  static constexpr ApiKey api_key = ApiKey::sync_group;

  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> protocol_type;
  std::optional<std::string> protocol_name;
  Blob assignment;

  bool operator==(const SyncGroupResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("throttle_time_ms", &Self::throttle_time_ms, since(1)),
                      field("error_code", &Self::error_code),
                      field("protocol_type", &Self::protocol_type, since(5)),
                      field("protocol_name", &Self::protocol_name, since(5)),
                      field("assignment", &Self::assignment));
  }
};

}  // namespace faultline::protocol
