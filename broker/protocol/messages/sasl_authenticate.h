// SaslAuthenticate carries one token of a login and the response to that token (KIP-152).
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/bytes.h"
#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "codec/codec.h"
#include "codec/schema.h"

namespace faultline::protocol {

struct SaslAuthenticateRequest {
  static constexpr ApiKey api_key = ApiKey::sasl_authenticate;

  Blob auth_bytes;

  bool operator==(const SaslAuthenticateRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("auth_bytes", &Self::auth_bytes));
  }
};

struct SaslAuthenticateResponse {
  static constexpr ApiKey api_key = ApiKey::sasl_authenticate;

  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message;
  Blob auth_bytes;
  /// The client logs in again before this lifetime ends (KIP-368). The value 0 means no limit.
  std::int64_t session_lifetime_ms = 0;

  bool operator==(const SaslAuthenticateResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("error_code", &Self::error_code),
                      field("error_message", &Self::error_message),
                      field("auth_bytes", &Self::auth_bytes),
                      field("session_lifetime_ms", &Self::session_lifetime_ms, since(1)));
  }
};

}  // namespace faultline::protocol
