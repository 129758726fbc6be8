// AlterConfigs: replaces the whole configuration of a resource. IncrementalAlterConfigs supersedes
// this API, but some clients support only AlterConfigs.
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

struct AlterConfigsRequest {
  static constexpr ApiKey api_key = ApiKey::alter_configs;

  struct Resource {
    struct Config {
      std::string name;
      std::optional<std::string> value;

      bool operator==(const Config&) const = default;

      template <class Self>
      static constexpr auto fields() {
        return field_list(field("name", &Self::name), field("value", &Self::value));
      }
    };

    std::int8_t resource_type = 0;
    std::string resource_name;
    std::vector<Config> configs;

    bool operator==(const Resource&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("resource_type", &Self::resource_type),
                        field("resource_name", &Self::resource_name),
                        field("configs", &Self::configs));
    }
  };

  std::vector<Resource> resources;
  bool validate_only = false;

  bool operator==(const AlterConfigsRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("resources", &Self::resources),
                      field("validate_only", &Self::validate_only));
  }
};

struct AlterConfigsResponse {
  static constexpr ApiKey api_key = ApiKey::alter_configs;

  struct Resource {
    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message;
    std::int8_t resource_type = 0;
    std::string resource_name;

    bool operator==(const Resource&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("error_code", &Self::error_code),
                        field("error_message", &Self::error_message),
                        field("resource_type", &Self::resource_type),
                        field("resource_name", &Self::resource_name));
    }
  };

  std::int32_t throttle_time_ms = 0;
  std::vector<Resource> responses;
  /// This field is a Faultline extension. See docs/internals/formats/wire.md.
  std::int64_t metadata_applied = -1;

  bool operator==(const AlterConfigsResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("throttle_time_ms", &Self::throttle_time_ms),
                      field("responses", &Self::responses),
                      field("metadata_applied", &Self::metadata_applied, tagged(own_tags, 2)));
  }
};

}  // namespace faultline::protocol
