// Fetch: consumers are served by consumer_fetch.cc, and followers by replica_fetch.cc.
//
// A request in a fetch session (KIP-227) is first converted to a request that names the partitions
// to examine (sessions/).
#include "broker/server/handlers/authorization.h"
#include "broker/server/handlers/fetch_targets.h"
#include "broker/server/handlers/sessions/fetch_sessions.h"

namespace faultline {
namespace {

FetchResult reject_unauthenticated(HandlerContext context, const protocol::FetchRequest& request,
                                   protocol::Version version) {
  context.caller.dismissed = true;
  FetchResult response;
  // Only version 7 and later have this field.
  response.response.error_code = ErrorCode::cluster_authorization_failed;
  for (const FetchTarget& target : find_targets(context, request, version, response.response))
    refuse_fetch(*target.response, ErrorCode::cluster_authorization_failed);
  return response;
}

/// Rejects a client that fetches as a follower on a broker with an authorizer. Every requested
/// partition, existing or not, gets the error that Kafka returns when the ClusterAction permission
/// is missing.
FetchResult reject_unauthorized(const protocol::FetchRequest& request) {
  FetchResult result;
  for (const auto& topic : request.topics) {
    maybe_yield();
    auto& refused = result.response.responses.emplace_back();
    refused.topic = topic.topic;
    refused.topic_id = topic.topic_id;
    for (const auto& wanted : topic.partitions) {
      refused.partitions.emplace_back().partition_index = wanted.partition;
      refuse_fetch(refused.partitions.back(), ErrorCode::topic_authorization_failed);
    }
  }
  return result;
}

/// Notifies each partition for which the follower reports that it cannot write.
void note_unwritable(HandlerContext context, const protocol::FetchRequest& request,
                     const Fetcher& follower) {
  for (const protocol::FetchRequest::Unwritable& report : request.unwritable) {
    maybe_yield();
    const auto partition = context.broker.replicas().partition(report.topic_id, report.partition);
    if (partition)
      (*partition)
          ->on_follower_cannot_write({follower.replica, follower.broker_epoch},
                                     report.leader_epoch);
  }
}

}  // namespace

Result<FetchResult> handle_fetch(HandlerContext context, const protocol::FetchRequest& request,
                                 protocol::Version version) {
  // Only nodes may fetch as followers, because a follower's position advances the high watermark
  // and so acknowledges records.
  const Fetcher fetcher = fetcher_of(request, version);
  if ((fetcher.is_replica() || fetcher.repairs()) && !context.caller.is_node)
    return is_checked(context) ? reject_unauthorized(request)
                               : reject_unauthenticated(context, request, version);
  if (fetcher.is_replica()) note_unwritable(context, request, fetcher);
  return context.fetch_sessions.serve(context, request, version);
}

}  // namespace faultline
