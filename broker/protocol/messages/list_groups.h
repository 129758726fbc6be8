// ListGroups lists the groups that one broker coordinates. It can filter by state (version 4) and
// type (version 5).
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "codec/codec.h"
#include "codec/schema.h"

namespace faultline::protocol {

struct ListGroupsRequest {
  static constexpr ApiKey api_key = ApiKey::list_groups;

  std::vector<std::string> states_filter;
  std::vector<std::string> types_filter;

  bool operator==(const ListGroupsRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("states_filter", &Self::states_filter, since(4)),
                      field("types_filter", &Self::types_filter, since(5)));
  }
};

struct ListGroupsResponse {
  static constexpr ApiKey api_key = ApiKey::list_groups;

  struct Group {
    std::string group_id;
    std::string protocol_type;
    std::string group_state;
    std::string group_type;

    bool operator==(const Group&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("group_id", &Self::group_id),
                        field("protocol_type", &Self::protocol_type),
                        field("group_state", &Self::group_state, since(4)),
                        field("group_type", &Self::group_type, since(5)));
    }
  };

  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::vector<Group> groups;

  bool operator==(const ListGroupsResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("throttle_time_ms", &Self::throttle_time_ms, since(1)),
                      field("error_code", &Self::error_code), field("groups", &Self::groups));
  }
};

}  // namespace faultline::protocol
