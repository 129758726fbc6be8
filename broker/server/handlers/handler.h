// Handlers: each API has a function, in its own file, that turns a decoded request into a response.
// The table in dispatch.cc lists them. It also lists the APIs that have no handler here because the
// controller serves them.
#pragma once

#include "broker/node/broker.h"
#include "broker/protocol/frame.h"
#include "broker/protocol/messages.h"
#include "broker/server/handlers/caller.h"
#include "runtime/env.h"
#include "runtime/memory_pool.h"
#include "runtime/sync.h"

namespace faultline {

class FetchSessions;

/// The objects that a handler may use. They all outlive the request.
struct HandlerContext {
  Env& env;
  Broker& broker;
  /// Limits the client requests in flight to the controller, because this broker's heartbeats must
  /// wait for them.
  Semaphore& forwarding;
  Caller& caller;
  FetchSessions& fetch_sessions;
};

/// Returns the Reader for the isolation level of a Fetch or a ListOffsets.
constexpr Reader consumer_with(std::int8_t isolation_level) {
  return isolation_level == 0 ? Reader::consumer : Reader::committed_consumer;
}

// The handlers are in alphabetical order. A handler never fails, but reports errors as codes in the
// response.
protocol::AlterConfigsResponse handle(HandlerContext context,
                                      const protocol::AlterConfigsRequest& request);
protocol::AlterReplicaLogDirsResponse handle(HandlerContext context,
                                             const protocol::AlterReplicaLogDirsRequest& request);
protocol::CreateAclsResponse handle(HandlerContext context,
                                    const protocol::CreateAclsRequest& request);
protocol::CreateTopicsResponse handle(HandlerContext context,
                                      const protocol::CreateTopicsRequest& request);
protocol::DeleteAclsResponse handle(HandlerContext context,
                                    const protocol::DeleteAclsRequest& request);
protocol::DeleteRecordsResponse handle(HandlerContext context,
                                       const protocol::DeleteRecordsRequest& request);
protocol::DeleteTopicsResponse handle(HandlerContext context,
                                      const protocol::DeleteTopicsRequest& request);
protocol::DescribeAclsResponse handle(HandlerContext context,
                                      const protocol::DescribeAclsRequest& request);
protocol::DescribeClusterResponse handle(HandlerContext context,
                                         const protocol::DescribeClusterRequest& request);
protocol::DescribeConfigsResponse handle(HandlerContext context,
                                         const protocol::DescribeConfigsRequest& request);
protocol::DescribeLogDirsResponse handle(HandlerContext context,
                                         const protocol::DescribeLogDirsRequest& request);
protocol::ListConfigResourcesResponse handle(HandlerContext context,
                                             const protocol::ListConfigResourcesRequest& request);
protocol::DescribeTopicPartitionsResponse handle(
    HandlerContext context, const protocol::DescribeTopicPartitionsRequest& request);
protocol::DescribeUserScramCredentialsResponse handle(
    HandlerContext context, const protocol::DescribeUserScramCredentialsRequest& request);
protocol::FindCoordinatorResponse handle(HandlerContext context,
                                         const protocol::FindCoordinatorRequest& request,
                                         protocol::Version version);
protocol::IncrementalAlterConfigsResponse handle(
    HandlerContext context, const protocol::IncrementalAlterConfigsRequest& request);
protocol::InitProducerIdResponse handle(HandlerContext context,
                                        const protocol::InitProducerIdRequest& request,
                                        protocol::Version version);
protocol::MetadataResponse handle(HandlerContext context, const protocol::MetadataRequest& request,
                                  protocol::Version version);
protocol::ListOffsetsResponse handle(HandlerContext context,
                                     const protocol::ListOffsetsRequest& request,
                                     protocol::Version version);
protocol::OffsetForLeaderEpochResponse handle(HandlerContext context,
                                              const protocol::OffsetForLeaderEpochRequest& request);
protocol::UpdateFeaturesResponse handle(HandlerContext context,
                                        const protocol::UpdateFeaturesRequest& request,
                                        protocol::Version version);

struct FetchResult {
  protocol::FetchResponse response;
  MemoryCharge memory;  // The memory for the records, which is held until they are sent.
};
/// Waits for records as the request asks, then reads them. Suspends. Errors: cancelled.
Result<FetchResult> handle_fetch(HandlerContext context, const protocol::FetchRequest& request,
                                 protocol::Version version);

/// Checks and appends the records, at once or through the caller's AppendQueue. Returns a function
/// that waits as `acks` requires, and then returns the response. That function holds `memory`.
/// May suspend. Errors: as AppendQueue::push().
/// With acks=0, no response can carry an error. The function then fails with invalid_argument, and
/// the connection must be closed.
using FinishProduce = std::function<Result<protocol::ProduceResponse>()>;
Result<FinishProduce> start_produce(HandlerContext context, protocol::ProduceRequest request,
                                    protocol::Version version, MemoryCharge memory);

}  // namespace faultline
