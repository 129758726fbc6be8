// ListConfigResources lists the resources that DescribeConfigs can describe (KIP-1142). Version 0,
// which is for client metrics, is not served.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "codec/codec.h"
#include "codec/schema.h"

namespace faultline::protocol {

struct ListConfigResourcesRequest {
  static constexpr ApiKey api_key = ApiKey::list_config_resources;

  std::vector<std::int8_t> resource_types;  // An empty list asks for all types.

  bool operator==(const ListConfigResourcesRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("resource_types", &Self::resource_types));
  }
};

struct ListConfigResourcesResponse {
  static constexpr ApiKey api_key = ApiKey::list_config_resources;

  struct Resource {
    std::string resource_name;
    std::int8_t resource_type = 0;

    bool operator==(const Resource&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("resource_name", &Self::resource_name),
                        field("resource_type", &Self::resource_type));
    }
  };

  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::vector<Resource> config_resources;

  bool operator==(const ListConfigResourcesResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("throttle_time_ms", &Self::throttle_time_ms),
                      field("error_code", &Self::error_code),
                      field("config_resources", &Self::config_resources));
  }
};

}  // namespace faultline::protocol
