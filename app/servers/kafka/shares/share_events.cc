// The part of ShareLog that takes the events of the proxy and of the leaders, and joins them by the
// member's id, which is all that a leader knows of a lock's owner.
#include <algorithm>

#include "app/servers/kafka/shares/share_log.h"
#include "app/servers/kafka/wire_log.h"

namespace faultline::harness {
namespace {

using LeaderDecision = share::Decision::Kind;

bool is_acquired_in(const share::Window& window, std::int64_t offset) {
  const auto range = std::ranges::lower_bound(window.ranges(), offset, {}, &share::Range::last);
  return offset >= window.start() && range != window.ranges().end() &&
         range->state == share::RecordState::acquired;
}

/// Requires: the leader has applied `acks`, so they are well-formed.
bool releases_offset(share::Acknowledgements acks, std::int64_t offset) {
  return std::ranges::any_of(acks, [&](const protocol::AcknowledgementBatch& batch) {
    const auto& [first, last, types] = batch;
    if (offset < first || offset > last) return false;
    const auto index = types.size() == 1 ? 0 : static_cast<std::size_t>(offset - first);
    return types[index] == protocol::AcknowledgeType::release;
  });
}

}  // namespace

// --- the proxy ---

void ShareLog::add_request(const Exchange& request) {
  const SharePart& part = request.share;
  if (part.member.empty()) return;
  Session& session = sessions_[{part.member, part.broker}];
  session.start = request.start;
  session.connection = part.connection;
  if (part.closes_session) session.closed.insert(request.sent);

  const auto is_own = [&](const Hold& hold) { return hold.member == part.member; };
  for (const ShareAck& ack : part.acks) {
    auto& records = holds_[ack.partition];
    for (auto record = records.lower_bound(ack.first);
         record != records.end() && record->first <= ack.last; ++record) {
      const auto hold = std::find_if(record->second.rbegin(), record->second.rend(), is_own);
      if (hold == record->second.rend()) continue;
      (ack.type == protocol::AcknowledgeType::renew ? hold->renewals : hold->acks)
          .push_back({&request, &ack});
    }
  }
}

void ShareLog::add_delivery(const Exchange& fetch) {
  for (const OffsetSpan& span : fetch.offsets) {
    const auto is_own = [&](const Hold& hold) {
      return hold.member == fetch.share.member && hold.broker == fetch.share.broker &&
             hold.attempt == span.attempt;
    };
    for (std::int64_t offset = span.first; offset < span.end; ++offset) {
      std::vector<Hold>& holds = holds_[span.partition][offset];
      const auto hold = std::find_if(holds.rbegin(), holds.rend(), is_own);
      ENSURE(hold != holds.rend());
      hold->fetch = &fetch;
    }
  }
}

void ShareLog::note_error(std::size_t connection, Time now) {
  if (!sessions_.empty()) injected_errors_[connection].insert(now);
}

void ShareLog::close_connection(std::size_t connection, Time now, bool is_overdue) {
  if (!sessions_.empty()) closed_connections_.try_emplace(connection, Close{now, is_overdue});
}

// --- the leaders ---

void ShareLog::observe(const Leader& leader, const share::Decision& decision,
                       const share::Window& window, const share::Rules& rules, Time now) {
  if (decision.kind == LeaderDecision::closed) {
    end_holds(leader, decision, nullptr, 0, now);
    led_.erase(leader);
    return;
  }
  end_holds(leader, decision, &window, rules.delivery_limit, now);
  add_holds(leader, decision, rules.lock_duration, now);
  note_start_offset(leader, window, decision.kind == LeaderDecision::loaded, now);
}

void ShareLog::end_broker(std::int32_t broker, Time now) {
  for (const auto& [leader, led] : led_) {
    if (leader.broker == broker) end_holds(leader, {LeaderDecision::closed}, nullptr, 0, now);
  }
  std::erase_if(led_, [&](const auto& one) { return one.first.broker == broker; });
}

void ShareLog::add_holds(const Leader& leader, const share::Decision& decision, Duration lock,
                         Time now) {
  if (decision.acquired.empty()) return;
  const std::string member(decision.member);
  const auto session = sessions_.find({member, leader.broker});
  if (session == sessions_.end()) return;  // The member belongs to another application.

  for (const auto& [first, last, attempt] : decision.acquired) {
    for (std::int64_t offset = first; offset <= last; ++offset) {
      std::vector<Hold>& holds = holds_[leader.partition][offset];
      led_[leader].locked[offset] = holds.size();
      holds.push_back(
          {leader.group, member, leader.broker, session->second.start, attempt, now, lock});
    }
  }
}

/// Ends the holds whose locks `window` no longer has. Without a window, that is all of them.
void ShareLog::end_holds(const Leader& leader, const share::Decision& decision,
                         const share::Window* window, std::int64_t attempts_max, Time now) {
  using Cause = HoldEnd::Cause;
  const auto cause_for = [&](std::int64_t offset) {
    switch (decision.kind) {
      case LeaderDecision::acknowledged:
        return releases_offset(decision.acks, offset) ? Cause::released : Cause::finished;
      case LeaderDecision::expired: return Cause::expired;
      case LeaderDecision::released: return Cause::session;
      case LeaderDecision::trimmed: return Cause::log_start;
      default: return Cause::leader;
    }
  };

  std::erase_if(led_[leader].locked, [&](const auto& locked) {
    const auto& [offset, index] = locked;
    if (window != nullptr && is_acquired_in(*window, offset)) return false;
    Hold& hold = holds_[leader.partition][offset][index];
    const Cause cause = cause_for(offset);
    const bool ends_attempt =
        cause == Cause::released || cause == Cause::expired || cause == Cause::session;
    hold.end = {cause, now, sessions_.at({hold.member, hold.broker}).connection,
                ends_attempt && hold.attempt >= attempts_max};
    return true;
  });
}

// A start offset counts once it is stored, because the next leader would deliver the records again.
void ShareLog::note_start_offset(const Leader& leader, const share::Window& window, bool is_load,
                                 Time now) {
  std::map<std::uint64_t, std::int64_t>& starts = led_[leader].unstored_starts;
  if (is_load) starts.clear();
  starts[window.version()] = window.start();
  while (!starts.empty() && starts.begin()->first <= window.stored_version()) {
    start_offsets_[{leader.group, leader.partition}].try_emplace(starts.begin()->second, now);
    starts.erase(starts.begin());
  }
}

}  // namespace faultline::harness
