// Declares the handlers of the transaction APIs, in addition to the handlers in handler.h.
#pragma once

#include "broker/server/handlers/handler.h"

namespace faultline {

/// Clients from before KIP-588 get INVALID_PRODUCER_EPOCH instead of PRODUCER_FENCED.
constexpr ErrorCode known_to_producer(ErrorCode code, bool knows_fenced) {
  return code == ErrorCode::producer_fenced && !knows_fenced ? ErrorCode::invalid_producer_epoch
                                                             : code;
}

// producer_requests.cc
protocol::AddOffsetsToTxnResponse handle(HandlerContext context,
                                         const protocol::AddOffsetsToTxnRequest& request,
                                         protocol::Version version);
protocol::AddPartitionsToTxnResponse handle(HandlerContext context,
                                            const protocol::AddPartitionsToTxnRequest& request,
                                            protocol::Version version);
protocol::EndTxnResponse handle(HandlerContext context, const protocol::EndTxnRequest& request,
                                protocol::Version version);
protocol::WriteTxnMarkersResponse handle(HandlerContext context,
                                         const protocol::WriteTxnMarkersRequest& request);

// These handlers are in admin_requests.cc. A short request can have a large response, so they first
// charge the response to `memory`. Errors: cancelled.
Result<protocol::DescribeProducersResponse> view(HandlerContext context,
                                                 const protocol::DescribeProducersRequest& request,
                                                 MemoryCharge& memory);
Result<protocol::DescribeTransactionsResponse> view(
    HandlerContext context, const protocol::DescribeTransactionsRequest& request,
    MemoryCharge& memory);
Result<protocol::ListTransactionsResponse> view(HandlerContext context,
                                                const protocol::ListTransactionsRequest& request,
                                                MemoryCharge& memory);

}  // namespace faultline
