// A frame is a four-byte length, a header and a message. The responses on a connection come in
// request order; the correlation id repeats what the client sent.
//
// Request header 1 is (key, version, correlation id, client id). Request header 2 adds tagged
// fields, but the client id is still an int16-length string. Response header 0 is the correlation
// id, and response header 1 adds tagged fields. An ApiVersions response always has header 0,
// because the client cannot know yet what the broker understands.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/pause.h"
#include "base/result.h"
#include "base/slice.h"
#include "broker/protocol/api.h"
#include "codec/codec.h"
#include "codec/encoder.h"
#include "codec/reader.h"

namespace faultline::protocol {

struct RequestHeader {
  ApiKey api_key = ApiKey::produce;
  Version api_version = 0;
  std::int32_t correlation_id = 0;
  std::optional<std::string> client_id;
  /// A Faultline-specific tagged field in which a node sends its history to another node. The field
  /// is empty if the history has not changed on this connection.
  Blob history = {};

  bool operator==(const RequestHeader&) const = default;
};

/// Reads a request's header and leaves `reader` at the message.
///
/// Returns: the header, even for an unknown version of ApiVersions. Such a client expects a version
/// 0 response with UNSUPPORTED_VERSION, and the rest of its frame must not be read. Check with
/// find_api(ApiKey::api_versions)->has(version).
/// Errors:  unsupported for any other key or version that is not in `apis`; truncated; malformed.
Result<RequestHeader> decode_request_header(codec::Reader& reader);

void encode_request_header(Encoder& encoder, const RequestHeader& header);

/// Reads a response's header. Returns: the correlation id. Requires: `key` and `version` are in
/// `apis`.
Result<std::int32_t> decode_response_header(codec::Reader& reader, ApiKey key, Version version);

void encode_response_header(Encoder& encoder, ApiKey key, Version version,
                            std::int32_t correlation_id);

/// These functions build whole frames, including the length. `message` points to an object of
/// `type`.
std::vector<Slice> request_frame(const RequestHeader& header, const WireType& type,
                                 const void* message);
std::vector<Slice> response_frame(ApiKey key, std::int32_t correlation_id, Version version,
                                  const WireType& type, const void* message, Pause pause);

template <class M>
std::vector<Slice> request_frame(std::int32_t correlation_id, std::optional<std::string> client_id,
                                 Version version, const M& message) {
  return request_frame({M::api_key, version, correlation_id, std::move(client_id)}, wire_type<M>(),
                       &message);
}

template <class M>
std::vector<Slice> response_frame(std::int32_t correlation_id, Version version, const M& message,
                                  Pause pause = no_pause) {
  return response_frame(M::api_key, correlation_id, version, wire_type<M>(), &message, pause);
}

}  // namespace faultline::protocol
