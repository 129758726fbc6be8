// Enforces consumer_byte_rate (KIP-13). A response that would put the budget into debt is sent
// without records and is not charged. It tells the consumer how long to wait. The records are
// withheld before a fetch session (KIP-227) sees the response, so the session stays valid.
//
// A full budget covers any response, so no batch is too large for a quota (KAFKA-9677). A
// connection that has waited for its whole delay is served even if other connections have added
// debt in the meantime. So connections that share a budget take turns, and the debt is at most one
// response per connection.
#include <algorithm>

#include "broker/server/handlers/fetch_targets.h"
#include "broker/server/handlers/quotas/broker_quotas.h"
#include "broker/server/handlers/quotas/handlers.h"

namespace faultline {
namespace {

std::optional<BrokerQuotas::Meter> consumer_meter(const Caller& caller,
                                                  const protocol::RequestHeader& header) {
  return meter_for(caller, client_id_of(header), metadata::QuotaKind::consumer_byte_rate);
}

}  // namespace

void charge_or_withhold(Caller& caller, protocol::FetchResponse& response) {
  const auto meter = consumer_meter(caller, *caller.throttle.responding);
  const auto bytes = static_cast<std::int64_t>(meter ? record_bytes(response) : 0);
  if (bytes == 0) return;

  const std::int64_t full_budget = quota::units_in(meter->limit.burst, meter->limit);
  quota::TokenBucket planned = meter->bucket;
  const Duration delay = planned.charge(meter->now, std::min(bytes, full_budget), meter->limit);
  if (delay == Duration() || meter->now >= caller.throttle.next_fetch_at) {
    meter->charge(bytes);
    caller.throttle.next_fetch_at = no_deadline;
    return;
  }

  for (auto& topic : response.responses) {
    for (auto& partition : topic.partitions) {
      partition.records = {};
      if (partition.aborted_transactions) partition.aborted_transactions->clear();
    }
  }
  caller.throttle.quotas->mute(caller, delay);
  caller.throttle.next_fetch_at = after(meter->now, delay);
}

// Acquired records cannot be withheld, so a share consumer pays afterwards. Its next fetch gets the
// delay: a connection that is muted while it holds records could not acknowledge them in time.
std::size_t share_fetch_allowance(Caller& caller, std::size_t wanted) {
  const auto meter = consumer_meter(caller, *caller.throttle.responding);
  if (!meter) return wanted;
  const Duration delay = meter->delay();
  if (delay > Duration() && meter->now < caller.throttle.next_fetch_at) {
    caller.throttle.quotas->mute(caller, delay);
    caller.throttle.next_fetch_at = after(meter->now, delay);
    return 0;
  }

  caller.throttle.next_fetch_at = no_deadline;
  const std::int64_t bytes_max = std::max<std::int64_t>(
      {meter->bucket.available(meter->now, meter->limit), meter->limit.rate, 1});
  return std::min(wanted, static_cast<std::size_t>(bytes_max));
}

void charge_share_fetch(Caller& caller, std::size_t bytes) {
  if (const auto meter = consumer_meter(caller, *caller.throttle.responding))
    meter->charge(static_cast<std::int64_t>(bytes));
}

Result<FetchResult> fetch_within_quota(HandlerContext context,
                                       const protocol::RequestHeader& header,
                                       protocol::FetchRequest& request) {
  if (const auto meter = consumer_meter(context.caller, header)) {
    // Limit the response to the remaining budget, but allow at least one second's worth of bytes.
    // Small responses keep the delays short.
    const std::int64_t bytes_max =
        std::max(meter->bucket.available(meter->now, meter->limit), meter->limit.rate);
    request.max_bytes =
        static_cast<std::int32_t>(std::min<std::int64_t>(request.max_bytes, bytes_max));
  }

  const Time& next_fetch_at = context.caller.throttle.next_fetch_at;
  const Time before = next_fetch_at;
  Result<FetchResult> result = handle_fetch(context, request, header.api_version);

  // As in Kafka, a throttled response lists no partitions. A session is an exception, because it
  // assumes that its client has received the response's contents.
  const bool is_withheld = next_fetch_at != before && next_fetch_at != no_deadline;
  if (result && is_withheld && result->response.session_id == 0 && !has_errors(result->response))
    result->response.responses.clear();
  return result;
}

}  // namespace faultline
