// Error codes that our client recovers from, but that end other clients.
//
// The protocol guide calls many codes retriable. But the Java client up to 3.3.1 retries only a
// list of them for each request to a coordinator, and throws for all others. Brokers therefore
// translate their errors into those lists (KIP-890, "Compatibility"). The lists here are a little
// longer than that client's, because they also have the codes that a healthy Kafka may return, such
// as COORDINATOR_NOT_AVAILABLE for OffsetFetch.
#pragma once

#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"

namespace faultline::harness {

/// Returns whether `code` is retriable, but not as the response to `request`.
bool is_not_retried(protocol::ApiKey request, protocol::ErrorCode code);

}  // namespace faultline::harness
