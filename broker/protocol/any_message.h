// Gives access to Kafka's messages by API key, for code that treats all messages alike: the decoder
// of captured traffic, tests and fuzzers. Such code is compiled once, instead of once for each of a
// hundred types.
#pragma once

#include <memory>
#include <span>
#include <string>

#include "base/result.h"
#include "broker/protocol/api.h"
#include "codec/codec.h"

namespace faultline::protocol {

/// The request or the response of one API.
struct AnyMessage {
  /// An object of `type`.
  using Object = std::unique_ptr<void, void (*)(void*)>;

  ApiKey key;
  const WireType& type;
  void* (*create)();
  void (*destroy)(void*);

  /// Returns a message with default values.
  Object make() const { return {create(), destroy}; }

  /// These functions behave like codec::decode(), codec::encode() and codec::print().
  Result<Object> decode(codec::Reader& reader, Version version) const;
  Slice encode(const Object& message, Version version) const;
  std::string print(const Object& message, Version version) const;
};

/// These functions return one entry for each API, in the order of `apis`.
std::span<const AnyMessage> all_requests();
std::span<const AnyMessage> all_responses();

/// Requires: `key` is in `apis`.
const AnyMessage& request_of(ApiKey key);
const AnyMessage& response_of(ApiKey key);

}  // namespace faultline::protocol
