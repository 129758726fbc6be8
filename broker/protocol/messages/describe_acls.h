// DescribeAcls returns the ACLs that match a filter, grouped by resource pattern (KIP-140,
// KIP-290).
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

struct DescribeAclsRequest {
  static constexpr ApiKey api_key = ApiKey::describe_acls;

  std::int8_t resource_type_filter = 0;
  std::optional<std::string> resource_name_filter;
  std::int8_t pattern_type_filter = 0;
  std::optional<std::string> principal_filter;
  std::optional<std::string> host_filter;
  std::int8_t operation = 0;
  std::int8_t permission_type = 0;

  bool operator==(const DescribeAclsRequest&) const = default;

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

struct DescribeAclsResponse {
  static constexpr ApiKey api_key = ApiKey::describe_acls;

  struct Acl {
    std::string principal;
    std::string host;
    std::int8_t operation = 0;
    std::int8_t permission_type = 0;

    bool operator==(const Acl&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("principal", &Self::principal), field("host", &Self::host),
                        field("operation", &Self::operation),
                        field("permission_type", &Self::permission_type));
    }
  };

  struct Resource {
    std::int8_t resource_type = 0;
    std::string resource_name;
    std::int8_t pattern_type = 0;
    std::vector<Acl> acls;

    bool operator==(const Resource&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("resource_type", &Self::resource_type),
                        field("resource_name", &Self::resource_name),
                        field("pattern_type", &Self::pattern_type), field("acls", &Self::acls));
    }
  };

  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message;
  std::vector<Resource> resources;

  bool operator==(const DescribeAclsResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(
        field("throttle_time_ms", &Self::throttle_time_ms), field("error_code", &Self::error_code),
        field("error_message", &Self::error_message), field("resources", &Self::resources));
  }
};

}  // namespace faultline::protocol
