// Envelope: a broker forwards a client's request to the controller, with the client's principal and
// address (KIP-590). docs/internals/formats/wire.md says what the fields hold.
#pragma once

#include <optional>

#include "base/bytes.h"
#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "codec/codec.h"
#include "codec/schema.h"

namespace faultline::protocol {

struct EnvelopeRequest {
  static constexpr ApiKey api_key = ApiKey::envelope;

  Blob request_data;
  std::optional<Blob> request_principal;
  Blob client_host_address;

  bool operator==(const EnvelopeRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("request_data", &Self::request_data),
                      field("request_principal", &Self::request_principal),
                      field("client_host_address", &Self::client_host_address));
  }
};

struct EnvelopeResponse {
  static constexpr ApiKey api_key = ApiKey::envelope;

  std::optional<Blob> response_data;
  ErrorCode error_code = ErrorCode::none;

  bool operator==(const EnvelopeResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("response_data", &Self::response_data),
                      field("error_code", &Self::error_code));
  }
};

}  // namespace faultline::protocol
