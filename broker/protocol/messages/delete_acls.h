// DeleteAcls removes the ACLs that match the given filters. The results are in request order
// (KIP-140, KIP-290).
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

struct DeleteAclsRequest {
  static constexpr ApiKey api_key = ApiKey::delete_acls;

  struct Filter {
    std::int8_t resource_type_filter = 0;
    std::optional<std::string> resource_name_filter;
    std::int8_t pattern_type_filter = 0;
    std::optional<std::string> principal_filter;
    std::optional<std::string> host_filter;
    std::int8_t operation = 0;
    std::int8_t permission_type = 0;

    bool operator==(const Filter&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("resource_type_filter", &Self::resource_type_filter),
                        field("resource_name_filter", &Self::resource_name_filter),
                        field("pattern_type_filter", &Self::pattern_type_filter),
                        field("principal_filter", &Self::principal_filter),
                        field("host_filter", &Self::host_filter),
                        field("operation", &Self::operation),
                        field("permission_type", &Self::permission_type));
    }
  };

  std::vector<Filter> filters;

  bool operator==(const DeleteAclsRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("filters", &Self::filters));
  }
};

struct DeleteAclsResponse {
  static constexpr ApiKey api_key = ApiKey::delete_acls;

  struct Acl {
    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message;
    std::int8_t resource_type = 0;
    std::string resource_name;
    std::int8_t pattern_type = 0;
    std::string principal;
    std::string host;
    std::int8_t operation = 0;
    std::int8_t permission_type = 0;

    bool operator==(const Acl&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(
          field("error_code", &Self::error_code), field("error_message", &Self::error_message),
          field("resource_type", &Self::resource_type),
          field("resource_name", &Self::resource_name), field("pattern_type", &Self::pattern_type),
          field("principal", &Self::principal), field("host", &Self::host),
          field("operation", &Self::operation), field("permission_type", &Self::permission_type));
    }
  };

  struct Filter {
    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message;
    std::vector<Acl> matching_acls;

    bool operator==(const Filter&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("error_code", &Self::error_code),
                        field("error_message", &Self::error_message),
                        field("matching_acls", &Self::matching_acls));
    }
  };

  std::int32_t throttle_time_ms = 0;
  std::vector<Filter> filter_results;
  /// A Faultline extension (see docs/internals/formats/wire.md).
  std::int64_t metadata_applied = -1;

  bool operator==(const DeleteAclsResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("throttle_time_ms", &Self::throttle_time_ms),
                      field("filter_results", &Self::filter_results),
                      field("metadata_applied", &Self::metadata_applied, tagged(own_tags, 2)));
  }
};

}  // namespace faultline::protocol
