// The dispatcher uses this code to read values from responses for the broker's meters
// (broker/node/meters.h).
#pragma once

#include "broker/node/broker.h"
#include "broker/protocol/messages/fetch.h"
#include "broker/protocol/messages/produce.h"
#include "codec/codec.h"

namespace faultline {

/// Returns the first error code in a message of any API. Searches the fields in order, including
/// array elements.
/// `message` is an object of `type`.
protocol::ErrorCode first_error(const codec::WireType& type, const void* message);
template <class Response>
protocol::ErrorCode first_error(const Response& response) {
  return first_error(codec::wire_type<Response>(), &response);
}
/// This overload avoids the field tables, because it runs for every write.
protocol::ErrorCode first_error(const protocol::ProduceResponse& response);

/// Counts a consumer's fetch response in the meters of its topics. May yield. Requires: the broker
/// has meters.
void count_consumer_fetch(Broker& broker, const protocol::FetchResponse& response);

}  // namespace faultline
