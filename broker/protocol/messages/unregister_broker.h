// UnregisterBroker removes a permanently stopped broker from the metadata (KIP-500).
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "codec/codec.h"
#include "codec/schema.h"

namespace faultline::protocol {

struct UnregisterBrokerRequest {
  static constexpr ApiKey api_key = ApiKey::unregister_broker;

  std::int32_t broker_id = 0;

  bool operator==(const UnregisterBrokerRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("broker_id", &Self::broker_id));
  }
};

struct UnregisterBrokerResponse {
  static constexpr ApiKey api_key = ApiKey::unregister_broker;

  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message;
  /// A Faultline extension (see docs/internals/formats/wire.md).
  std::int64_t metadata_applied = -1;

  bool operator==(const UnregisterBrokerResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("throttle_time_ms", &Self::throttle_time_ms),
                      field("error_code", &Self::error_code),
                      field("error_message", &Self::error_message),
                      field("metadata_applied", &Self::metadata_applied, tagged(own_tags, 0)));
  }
};

}  // namespace faultline::protocol
