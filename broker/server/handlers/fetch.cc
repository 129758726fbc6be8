// Fetch: answered in one way to consumers (consumer_fetch.cc), in another to followers (replica_fetch.cc).
//
// Fetch sessions (KIP-227) are refused, which the protocol allows: every response names every partition, and session 0.
#include "broker/server/handlers/fetch_targets.h"

namespace faultline {
namespace {

FetchResult reject_unauthenticated(HandlerContext context, const protocol::FetchRequest& request, protocol::Version version) {
  context.caller.dismissed = true;
  FetchResult response;
  response.response.error_code = ErrorCode::cluster_authorization_failed;  // only versions from 7 on have this field
  for (const FetchTarget& target : find_targets(context, request, version, response.response))
    refuse_fetch(*target.response, ErrorCode::cluster_authorization_failed);
  return response;
}

}  // namespace

Result<FetchResult> handle_fetch(HandlerContext context, const protocol::FetchRequest& request, protocol::Version version) {
  // With epoch 0 or -1 a request names all of its partitions, whatever the session id.
  const bool goes_on_in_session = request.session_id != 0 && request.session_epoch > 0;
  if (goes_on_in_session) {
    FetchResult response;
    response.response.error_code = ErrorCode::fetch_session_id_not_found;
    return response;
  }
  // The position of a follower moves the high watermark, and so acknowledges records.
  const Fetcher fetcher = fetcher_of(request, version);
  if ((fetcher.is_replica() || fetcher.repairs()) && !context.caller.is_node)
    return reject_unauthenticated(context, request, version);
  if (fetcher.is_replica()) return handle_replica_fetch(context, request, version);
  return handle_consumer_fetch(context, request, version);
}

}  // namespace faultline
