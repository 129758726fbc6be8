// CreateAcls: adds ACLs. The results are in the order of the request (KIP-140, KIP-290).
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

struct CreateAclsRequest {
  static constexpr ApiKey api_key = ApiKey::create_acls;

  struct Creation {
    std::int8_t resource_type = 0;
    std::string resource_name;
    std::int8_t pattern_type = 0;
    std::string principal;
    std::string host;
    std::int8_t operation = 0;
    std::int8_t permission_type = 0;

    bool operator==(const Creation&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(
          field("resource_type", &Self::resource_type),
          field("resource_name", &Self::resource_name), field("pattern_type", &Self::pattern_type),
          field("principal", &Self::principal), field("host", &Self::host),
          field("operation", &Self::operation), field("permission_type", &Self::permission_type));
    }
  };

  std::vector<Creation> creations;

  bool operator==(const CreateAclsRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("creations", &Self::creations));
  }
};

struct CreateAclsResponse {
  static constexpr ApiKey api_key = ApiKey::create_acls;

  struct Creation {
    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message;

    bool operator==(const Creation&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("error_code", &Self::error_code),
                        field("error_message", &Self::error_message));
    }
  };

  std::int32_t throttle_time_ms = 0;
  std::vector<Creation> results;
  /// A Faultline extension (see docs/internals/formats/wire.md).
  std::int64_t metadata_applied = -1;

  bool operator==(const CreateAclsResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("throttle_time_ms", &Self::throttle_time_ms),
                      field("results", &Self::results),
                      field("metadata_applied", &Self::metadata_applied, tagged(own_tags, 2)));
  }
};

}  // namespace faultline::protocol
