// SaslHandshake chooses the mechanism of a login (KIP-43). With version 0, the tokens follow as
// bare frames. With version 1, they follow in SaslAuthenticate requests (KIP-152).
#pragma once

#include <string>
#include <vector>

#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "codec/codec.h"
#include "codec/schema.h"

namespace faultline::protocol {

struct SaslHandshakeRequest {
  static constexpr ApiKey api_key = ApiKey::sasl_handshake;

  std::string mechanism;

  bool operator==(const SaslHandshakeRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("mechanism", &Self::mechanism));
  }
};

struct SaslHandshakeResponse {
  static constexpr ApiKey api_key = ApiKey::sasl_handshake;

  ErrorCode error_code = ErrorCode::none;
  std::vector<std::string> mechanisms;  // The mechanisms that the listener supports.

  bool operator==(const SaslHandshakeResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("error_code", &Self::error_code),
                      field("mechanisms", &Self::mechanisms));
  }
};

}  // namespace faultline::protocol
