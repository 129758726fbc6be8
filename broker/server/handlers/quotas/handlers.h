// Declares the handlers for quota requests, and the wrappers that apply quotas to other handlers.
#pragma once

#include "broker/server/handlers/handler.h"

namespace faultline {

/// Responds from this broker's metadata, as Kafka does.
protocol::DescribeClientQuotasResponse handle(HandlerContext context,
                                              const protocol::DescribeClientQuotasRequest& request);

/// Calls handle_fetch() and enforces consumer_byte_rate. May lower the max_bytes of `request`.
Result<FetchResult> fetch_within_quota(HandlerContext context,
                                       const protocol::RequestHeader& header,
                                       protocol::FetchRequest& request);
/// Charges the records of a consumer's response, or takes them out and delays the consumer.
/// Requires: Throttle::responding is set.
void charge_or_withhold(Caller& caller, protocol::FetchResponse& response);
/// Returns how many of `wanted` bytes a ShareFetch may acquire. With 0, the consumer is delayed.
/// Both functions require that Throttle::responding is set.
std::size_t share_fetch_allowance(Caller& caller, std::size_t wanted);
void charge_share_fetch(Caller& caller, std::size_t bytes);

// These functions call forward() and enforce controller_mutation_rate. Requires:
// Throttle::responding is set.
protocol::CreatePartitionsResponse forward_within_quota(
    HandlerContext context, const protocol::CreatePartitionsRequest& request);
protocol::CreateTopicsResponse forward_within_quota(HandlerContext context,
                                                    const protocol::CreateTopicsRequest& request);
protocol::DeleteTopicsResponse forward_within_quota(HandlerContext context,
                                                    const protocol::DeleteTopicsRequest& request);

inline protocol::CreatePartitionsResponse handle(HandlerContext context,
                                                 const protocol::CreatePartitionsRequest& request) {
  return forward_within_quota(context, request);
}

}  // namespace faultline
