// consumer_byte_rate (KIP-13): a Fetch is served first and charged afterwards, so no batch is too large for a quota (KAFKA-9677).
//
// A connection that has waited out the delay of its last Fetch is served even if other connections have made new debt since. So
// connections that share a budget take turns, and the debt is at most one response for each. While there is debt, any other Fetch
// gets an empty response: the first one of a connection, or one that was sent without waiting.
#include <algorithm>

#include "broker/server/handlers/fetch_targets.h"
#include "broker/server/handlers/quotas/broker_quotas.h"
#include "broker/server/handlers/quotas/handlers.h"

namespace faultline {
namespace {

void delay_next_fetch(Caller& caller, Time now, Duration delay) {
  caller.throttle.quotas->mute(caller, delay);
  caller.throttle.next_fetch_at = after(now, delay);
}

/// No handler has seen the request, so its fetch session (KIP-227) stays at the old epoch. The client's next request in that
/// session is refused for its epoch, and the client starts again with all of its partitions. So it loses no change.
FetchResult empty_response(const protocol::FetchRequest& request) {
  FetchResult empty;
  if (request.session_epoch > 0) empty.response.session_id = request.session_id;
  return empty;
}

}  // namespace

Result<FetchResult> fetch_within_quota(HandlerContext context, const protocol::RequestHeader& header,
                                       protocol::FetchRequest& request) {
  Caller& caller = context.caller;
  const auto meter = [&] { return meter_for(caller, client_id_of(header), metadata::QuotaKind::consumer_byte_rate); };
  if (const auto before = meter()) {
    if (before->delay() > Duration() && before->now < caller.throttle.next_fetch_at) {
      delay_next_fetch(caller, before->now, before->delay());
      return empty_response(request);
    }
    // What is left of the budget, and a second's worth at least: small responses keep the delays short.
    const std::int64_t bytes_max = std::max(before->bucket.available(before->now, before->limit), before->limit.rate);
    request.max_bytes = static_cast<std::int32_t>(std::min<std::int64_t>(request.max_bytes, bytes_max));
  }
  Result<FetchResult> result = handle_fetch(context, request, header.api_version);
  if (const auto spent = result ? meter() : std::nullopt)
    delay_next_fetch(caller, spent->now, spent->charge(static_cast<std::int64_t>(record_bytes(result->response))));
  return result;
}

}  // namespace faultline
