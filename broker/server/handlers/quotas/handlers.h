// The requests about quotas, and the requests whose handlers a quota wraps.
#pragma once

#include "broker/server/handlers/handler.h"

namespace faultline {

/// Responds from this broker's metadata, as Kafka does.
protocol::DescribeClientQuotasResponse handle(HandlerContext context, const protocol::DescribeClientQuotasRequest& request);

/// handle_fetch() under consumer_byte_rate. It may lower the max_bytes of `request`.
Result<FetchResult> fetch_within_quota(HandlerContext context, const protocol::RequestHeader& header,
                                       protocol::FetchRequest& request);
/// Charges the records of a consumer's response, or takes them out and delays the consumer. Requires: Throttle::answering is set.
void charge_or_withhold(Caller& caller, protocol::FetchResponse& response);

// forward() under controller_mutation_rate. Requires: Throttle::answering is set.
protocol::CreatePartitionsResponse forward_within_quota(HandlerContext context, const protocol::CreatePartitionsRequest& request);
protocol::CreateTopicsResponse forward_within_quota(HandlerContext context, const protocol::CreateTopicsRequest& request);
protocol::DeleteTopicsResponse forward_within_quota(HandlerContext context, const protocol::DeleteTopicsRequest& request);

inline protocol::CreatePartitionsResponse handle(HandlerContext context, const protocol::CreatePartitionsRequest& request) {
  return forward_within_quota(context, request);
}

}  // namespace faultline
