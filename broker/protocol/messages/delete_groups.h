// DeleteGroups: removes empty groups with their offsets.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "codec/codec.h"
#include "codec/schema.h"

namespace faultline::protocol {

struct DeleteGroupsRequest {
  static constexpr ApiKey api_key = ApiKey::delete_groups;

  std::vector<std::string> groups_names;

  bool operator==(const DeleteGroupsRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("groups_names", &Self::groups_names));
  }
};

struct DeleteGroupsResponse {
  static constexpr ApiKey api_key = ApiKey::delete_groups;

  struct Group {
    std::string group_id;
    ErrorCode error_code = ErrorCode::none;

    bool operator==(const Group&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("group_id", &Self::group_id), field("error_code", &Self::error_code));
    }
  };

  std::int32_t throttle_time_ms = 0;
  std::vector<Group> results;

  bool operator==(const DeleteGroupsResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("throttle_time_ms", &Self::throttle_time_ms),
                      field("results", &Self::results));
  }
};

}  // namespace faultline::protocol
