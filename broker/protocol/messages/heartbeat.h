// Heartbeat: a member of a classic group renews its session, and learns of a rebalance.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "codec/codec.h"
#include "codec/schema.h"

namespace faultline::protocol {

struct HeartbeatRequest {
  static constexpr ApiKey api_key = ApiKey::heartbeat;

  std::string group_id;
  std::int32_t generation_id = 0;
  std::string member_id;
  std::optional<std::string> group_instance_id;

  bool operator==(const HeartbeatRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("group_id", &Self::group_id),
                      field("generation_id", &Self::generation_id),
                      field("member_id", &Self::member_id),
                      field("group_instance_id", &Self::group_instance_id, since(3)));
  }
};

struct HeartbeatResponse {
  static constexpr ApiKey api_key = ApiKey::heartbeat;

  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;

  bool operator==(const HeartbeatResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("throttle_time_ms", &Self::throttle_time_ms, since(1)),
                      field("error_code", &Self::error_code));
  }
};

}  // namespace faultline::protocol
