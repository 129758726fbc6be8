// Where a client that treats all requests alike sends each, and when it sends one again.
#pragma once

#include <cstdint>

#include "broker/protocol/api.h"
#include "harness/script/value.h"

namespace faultline::harness {

enum class Recipient : std::uint8_t {
  any_broker,
  group_coordinator,
  transaction_coordinator,
  leader,
};

Recipient recipient_of(protocol::ApiKey request);

/// Returns whether a response of value_of() has an error that a stable cluster returns while it is
/// still carrying out an earlier request. The refused request has had no effect.
bool has_transient_error(const script::Value& response);

}  // namespace faultline::harness
