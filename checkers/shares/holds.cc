// Compares the deliveries and acknowledgements of one record with each other. A record gets at most
// one finding about its deliveries, because the first wrong one makes the later ones wrong too.
#include "checkers/shares/queue_rules.h"

namespace faultline::checkers::shares {
namespace {

part::Process sender_of(const Exchange& exchange) { return {exchange.request->process}; }

// Returns the hold that has certainly lasted from before `exchange` until after it, or nullptr.
const Hold* hold_during(const QueueCheck& check, std::int64_t offset, const Exchange& exchange) {
  if (offset < check.log.kept_from) return nullptr;
  for (const Hold& hold : check.model.trail(offset).holds) {
    if (hold.by < &exchange && hold.by->ended <= exchange.sent &&
        exchange.ended <= hold.certain_until && check.model.have_one_leader(*hold.by, exchange))
      return &hold;
  }
  return nullptr;
}

void check_acknowledgements(const QueueCheck& check, const Exchange& exchange) {
  const SharePart& part = *exchange.part;
  bool holds_all = !part.acks.empty();
  for (const ShareAck& ack : part.acks) {
    const Hold* hold = hold_during(check, ack.offset, exchange);
    const bool is_own = hold != nullptr && hold->by->request->member == exchange.request->member;
    // A group's settings may forbid renewals.
    holds_all = holds_all && is_own && ack.type != ShareAckType::renew;
    if (part.ack_outcome != Outcome::ok) continue;

    ++check.totals.acknowledgements;
    if (hold != nullptr && !is_own)
      check.report(anomaly::share_bad_ack, "not-the-holder", ack.offset, exchange.ended,
                   say("was acknowledged by {} with success, while {} held it", sender_of(exchange),
                       sender_of(*hold->by)));
  }

  if (holds_all && part.ack_error == "INVALID_RECORD_STATE")
    check.report(anomaly::share_bad_ack, "holder-refused", part.acks.front().offset, exchange.ended,
                 say("was held by {}, like all that it acknowledged, but it got {}",
                     sender_of(exchange), part.ack_error));
}

// Each find_ function returns whether it has reported the hold.
class RecordHolds {
 public:
  RecordHolds(const QueueCheck& check, std::int64_t offset, const RecordTrail& trail)
      : check_(check), model_(check.model), offset_(offset), trail_(trail) {}

  void run() const {
    for (const Hold& hold : trail_.holds) {
      if (!hold.delivery.value) continue;
      if (find_finished(hold) || find_other_holder(hold) || find_high_count(hold) ||
          find_low_count(hold))
        return;
    }
  }

 private:
  bool find_finished(const Hold& hold) const {
    for (const Acknowledgement& ack : trail_.acks) {
      if (!ack.finishes() || ack.outcome != Outcome::ok) continue;
      const bool is_later = model_.follows(*hold.by, *ack.by) || has_later_count(hold, ack);
      if (!is_later || may_be_void(ack)) continue;
      return report(anomaly::share_redelivered, "", hold,
                    say("although {} had {} it, with success at {}", sender_of(*ack.by),
                        ack.type == ShareAckType::accept ? "accepted" : "rejected",
                        part::Instant{ack.by->ended}));
    }
    return false;
  }

  // An acknowledgement below the start offset succeeds and stores nothing. The start offset may
  // have passed an exhausted or deleted record only in the memory of that leader.
  bool may_be_void(const Acknowledgement& ack) const {
    if (offset_ < check_.log.start) return true;
    if (std::ranges::count(trail_.holds, &ack, &Hold::stored_end) > 0) return false;
    return offset_ < check_.log.kept_from ||
           model_.most_attempts(trail_, check_.born(offset_), ack.by->ended) >=
               check_.group.delivery_limit;
  }

  // A waiting fetch overlaps the acknowledgement, so only the counts can show their order.
  bool has_later_count(const Hold& hold, const Acknowledgement& ack) const {
    const Hold* own = nullptr;
    for (const Hold& earlier : trail_.holds) {
      if (earlier.by < ack.by && earlier.by->session == ack.by->session) own = &earlier;
    }
    if (own == nullptr || own->delivery.count >= hold.delivery.count) return false;

    const auto may_finish_first = [&](const Acknowledgement& other) {
      return &other != &ack && other.outcome != Outcome::fail && other.by->sent <= ack.by->ended &&
             (other.finishes() || other.type == ShareAckType::gap);
    };
    const bool has_ended_own =
        own->stored_end == &ack || (model_.lost_fetches(own->by->sent, ack.by->ended) == 0 &&
                                    std::ranges::none_of(trail_.acks, may_finish_first));
    return has_ended_own && model_.have_one_leader(*own->by, *ack.by) &&
           model_.have_one_memory(*own->by, *hold.by);
  }

  bool find_other_holder(const Hold& hold) const {
    for (const Hold& other : trail_.holds) {
      if (other.by == hold.by || hold.by->ended >= other.certain_until ||
          !model_.have_one_leader(*other.by, *hold.by))
        continue;
      // The remaining explanation is that `hold` was over before `other` began.
      const bool other_began_in_time =
          other.by->ended <= hold.by->sent ||
          (other.by->ended <= hold.by->ended && other.by->ended < hold.certain_until) ||
          (other.delivery.count < hold.delivery.count &&
           model_.have_one_memory(*other.by, *hold.by));
      if (other_began_in_time)
        return report(anomaly::share_double_hold, "", hold,
                      say("while {} held it under the same leader, until {} at least",
                          sender_of(*other.by), part::Instant{other.certain_until}));
    }
    return false;
  }

  bool find_high_count(const Hold& hold) const {
    const std::int32_t count = hold.delivery.count;
    if (count < 1 || count > check_.group.delivery_limit)
      return report(anomaly::share_delivery_count, "limit", hold,
                    say("but counts run from 1 to {}", check_.group.delivery_limit));
    if (count == 1) return false;

    std::int64_t before = model_.lost_fetches(check_.born(offset_), hold.by->ended);
    for (const Hold& other : trail_.holds) {
      if (other.delivery.count < count && other.by->sent <= hold.by->ended)
        before = std::max(
            before, other.delivery.count + model_.lost_fetches(other.by->sent, hold.by->ended));
    }
    return count > before + 1 &&
           report(anomaly::share_delivery_count, "skipped", hold,
                  say("but at most {} came before it, lost responses included", before));
  }

  bool find_low_count(const Hold& hold) const {
    for (const Hold& other : trail_.holds) {
      if (other.by >= hold.by || other.delivery.count < hold.delivery.count) continue;
      const bool is_out_of_order =
          other.delivery.count == hold.delivery.count || other.by->ended <= hold.by->sent;
      if (is_out_of_order && model_.have_one_memory(*other.by, *hold.by))
        return report(anomaly::share_delivery_count, "repeated", hold,
                      say("but the same leader gave it to {} as delivery {}", sender_of(*other.by),
                          other.delivery.count));
      if (other.stored_end != nullptr && offset_ >= check_.log.start &&
          model_.follows(*hold.by, *other.stored_end->by))
        return report(anomaly::share_delivery_count, "forgotten", hold,
                      say("although {} had released delivery {} with success", sender_of(*other.by),
                          other.delivery.count));
    }
    return false;
  }

  bool report(std::string_view rule, std::string_view variant, const Hold& hold,
              const Sentence& why) const {
    check_.report(
        rule, variant, offset_, hold.by->ended,
        say("went to {} as delivery {}, {}", sender_of(*hold.by), hold.delivery.count, why));
    return true;
  }

  const QueueCheck& check_;
  const QueueModel& model_;
  const std::int64_t offset_;
  const RecordTrail& trail_;
};

}  // namespace

void check_holds(const QueueCheck& check) {
  for (const auto& [offset, trail] : check.model.trails()) RecordHolds(check, offset, trail).run();
  for (const Exchange& exchange : check.model.exchanges()) check_acknowledgements(check, exchange);
}

}  // namespace faultline::checkers::shares
