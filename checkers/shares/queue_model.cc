#include "checkers/shares/queue_model.h"

#include <algorithm>

#include "base/sort.h"

namespace faultline::checkers::shares {

QueueModel::QueueModel(const ShareHistory& history, const ShareGroupHistory& group,
                       PartitionIndex partition, const FaultDelays& delays)
    : group_(group),
      shortest_lock_(group.lock_duration / 100 * std::clamp(history.timer_percent, 0, 100)),
      leaders_(history, partition, delays) {
  add_exchanges(partition, delays);
  for (const Exchange& exchange : exchanges_) add_to_trails(exchange);
  sort_range(lost_from_);
  sort_range(lost_until_);
  for (const ShareReset& reset : group.resets) {
    if (reset.partition == partition && reset.outcome != Outcome::fail) add_reset(reset, delays);
  }

  for (auto& [offset, trail] : trails_) {
    for (Hold& hold : trail.holds) bound_hold(hold, trail);
  }
}

void QueueModel::add_exchanges(PartitionIndex partition, const FaultDelays& delays) {
  struct Link {
    std::size_t session = 0;
    std::int64_t next_epoch = 0;  // 0 if no session is known to be open.
    Time unanswered_until = Time::min();
  };
  std::map<std::pair<std::int32_t, std::string_view>, Link> links;

  for (const ShareRequest& request : group_.requests) {
    Link& link = links[{request.broker, request.member}];
    Exchange exchange{.request = &request,
                      .sent = request.sent,
                      .ended = request.ended.value_or(no_deadline),
                      .may_be_overtaken = link.unanswered_until >= request.sent};
    if (request.outcome == Outcome::indefinite) {
      if (request.ended) exchange.ended = delays.over_by(*request.ended, group_.request_linger);
      link.unanswered_until = std::max(link.unanswered_until, exchange.ended);
    }

    const bool is_answered = request.outcome == Outcome::ok;
    const bool is_next = request.session_epoch == link.next_epoch || request.session_epoch == -1;
    if (!is_answered || link.next_epoch <= 0 || !is_next) {
      link.session = sessions_.size();
      sessions_.push_back({request.broker, {exchange.ended}});
    }
    sessions_[link.session].open.until = request.sent;
    link.next_epoch = is_answered ? std::int64_t{request.session_epoch} + 1 : 0;
    exchange.session = link.session;

    for (const SharePart& part : request.parts) {
      if (part.partition != partition || request.outcome == Outcome::fail) continue;
      exchange.part = &part;
      exchange.epochs = leaders_.epochs(request.broker, exchange.sent, exchange.ended);
      exchanges_.push_back(exchange);
    }
  }
}

void QueueModel::add_to_trails(const Exchange& exchange) {
  const SharePart& part = *exchange.part;
  for (const ShareAck& ack : part.acks)
    trails_[ack.offset].acks.push_back({&exchange, ack.type, part.ack_outcome});
  for (const ShareDelivery& delivery : part.delivered)
    trails_[delivery.offset].holds.push_back({&exchange, delivery});

  const bool has_no_result = exchange.request->outcome != Outcome::ok || !part.fetch_error.empty();
  if (exchange.request->fetches && has_no_result && !exchange.epochs.empty()) {
    lost_from_.push_back(exchange.sent);
    lost_until_.push_back(exchange.ended);
  }
}

// A leader may go on with its old state until its next write is fenced. So a reset lasts until an
// acknowledgement has been stored after it.
void QueueModel::add_reset(const ShareReset& reset, const FaultDelays& delays) {
  const Time done = reset.outcome == Outcome::ok
                        ? reset.ended
                        : delays.over_by(reset.ended, group_.request_linger);
  const auto stored = std::ranges::find_if(exchanges_, [&](const Exchange& exchange) {
    return exchange.sent > done && exchange.part->ack_outcome == Outcome::ok &&
           std::ranges::count(exchange.part->acks, ShareAckType::accept, &ShareAck::type) > 0;
  });
  resets_.push_back({reset.sent, stored == exchanges_.end() ? no_deadline : stored->ended});
}

void QueueModel::bound_hold(Hold& hold, const RecordTrail& trail) const {
  const Exchange& fetch = *hold.by;
  if (fetch.may_be_overtaken) return;

  Time until = fetch.sent + shortest_lock_;
  for (const Acknowledgement& ack : trail.acks) {
    // The acknowledgements in a fetch take effect before it acquires anything.
    if (ack.by <= &fetch || ack.by->session != fetch.session || ack.outcome == Outcome::fail)
      continue;
    const bool is_certain = ack.outcome == Outcome::ok && ack.by->ended < until;
    if (ack.type == ShareAckType::renew) {
      if (is_certain) until = ack.by->sent + shortest_lock_;
      continue;
    }
    if (is_certain && have_one_leader(fetch, *ack.by)) hold.stored_end = &ack;
    until = std::min(until, ack.by->sent);
    break;
  }
  hold.certain_until = std::min(until, sessions_[fetch.session].open.until);
}

const RecordTrail& QueueModel::trail(std::int64_t offset) const {
  const auto found = trails_.find(offset);
  return found == trails_.end() ? no_trail_ : found->second;
}

bool QueueModel::have_one_leader(const Exchange& one, const Exchange& other) const {
  return one.request->broker == other.request->broker && one.epochs.is_exact() &&
         one.epochs == other.epochs &&
         !may_be_reset(std::min(one.sent, other.sent), std::max(one.ended, other.ended));
}

bool QueueModel::have_one_memory(const Exchange& one, const Exchange& other) const {
  if (!have_one_leader(one, other)) return false;
  if (one.session == other.session) return true;

  Time covered = std::min(one.ended, other.ended);
  for (const Session& session : sessions_) {
    if (session.broker == one.request->broker && session.open.from <= covered)
      covered = std::max(covered, session.open.until);
  }
  return covered >= std::max(one.ended, other.ended);
}

bool QueueModel::follows(const Exchange& later, const Exchange& earlier) const {
  if (later.sent < earlier.ended || &later <= &earlier || may_be_reset(earlier.sent, later.ended))
    return false;
  if (later.request->broker == earlier.request->broker) return true;
  return !earlier.epochs.empty() && later.epochs.low >= earlier.epochs.high;
}

bool QueueModel::is_of_last_leader(const Exchange& exchange) const {
  return exchange.epochs.is_exact() && exchange.epochs.low == leaders_.last_epoch();
}

bool QueueModel::may_be_reset(Time from, Time until) const {
  return std::ranges::any_of(
      resets_, [&](const Span& reset) { return reset.from <= until && reset.until >= from; });
}

std::int64_t QueueModel::lost_fetches(Time from, Time until) const {
  const auto begun = std::ranges::upper_bound(lost_from_, until) - lost_from_.begin();
  const auto over = std::ranges::lower_bound(lost_until_, from) - lost_until_.begin();
  return std::max<std::int64_t>(0, begun - over);
}

std::int64_t QueueModel::most_attempts(const RecordTrail& trail, Time from, Time until) const {
  std::int64_t most = lost_fetches(from, until);
  for (const Hold& hold : trail.holds) {
    if (hold.by->ended >= from && hold.by->sent <= until)
      most = std::max(most, hold.delivery.count + lost_fetches(hold.by->sent, until));
  }
  return most;
}

}  // namespace faultline::checkers::shares
