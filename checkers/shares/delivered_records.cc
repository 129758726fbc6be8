// Checks each response by itself: it has only records of the log, in order, and no more than the
// member has allowed. Under read_committed, it has none of an open or aborted transaction.
#include "checkers/shares/queue_rules.h"

namespace faultline::checkers::shares {
namespace {

class DeliveredRecords {
 public:
  explicit DeliveredRecords(const QueueCheck& check) : check_(check) {
    if (check.group.read_committed && check.log.has_transactions)
      events_ = events_in_order(check.history);
  }

  void check_response(const Exchange& fetch) const {
    const ShareDelivery* previous = nullptr;
    std::int64_t records = 0;
    for (const ShareDelivery& delivery : fetch.part->delivered) {
      if (previous != nullptr && delivery.offset <= previous->offset)
        report("order", fetch, delivery,
               say("after offset {} of the same response", part::Offset{previous->offset}));
      previous = &delivery;
      if (!delivery.value) continue;

      ++check_.totals.deliveries;
      if (fetch.epochs.is_exact() && !check_.subscription.may_lose_records)
        ++check_.totals.deliveries_of_known_leader;
      const std::int32_t limit = fetch.request->record_limit;
      if (records++ == limit && limit > 0)
        report("record-limit", fetch, delivery, say("beyond its limit of {} records", limit));
      check_value(fetch, delivery, *delivery.value);
    }
  }

 private:
  void check_value(const Exchange& fetch, const ShareDelivery& delivery, std::int64_t value) const {
    const auto wrong = [&](std::string_view variant, const Sentence& why) {
      report(variant, fetch, delivery, say("with value {}, {}", part::Value{value}, why));
    };
    const QueueLog& log = check_.log;
    const auto sent = log.by_value.find(value);
    if (sent == log.by_value.end()) return wrong("not-in-log", "which no producer has sent");
    const LogOperation& writer = check_.history.operations[sent->second->writer];
    if (writer.invoked > fetch.ended) return wrong("not-in-log", "which was sent only later");
    if (check_.subscription.may_lose_records) return;
    const auto logged = log.by_offset.find(delivery.offset);
    if (logged != log.by_offset.end() && logged->second->value != value)
      return wrong("not-in-log", say("but the log has {}", part::Value{logged->second->value}));

    if (writer.kind == OperationKind::txn) {
      if (!check_.group.read_committed) return;
      if (writer.outcome == Outcome::fail)
        return wrong("uncommitted", "whose transaction was aborted");
      if (fetch.ended < open_until(writer))
        return wrong("uncommitted", "whose transaction was still open");
    }
    if (writer.outcome == Outcome::fail) return wrong("not-in-log", "whose send has failed");
    const bool was_read = delivery.offset >= log.kept_from && delivery.offset < log.read_below;
    if (was_read && logged == log.by_offset.end())
      wrong("not-in-log", "but the final read has found no record there");
  }

  Time open_until(const LogOperation& transaction) const {
    const std::uint32_t decided_at = check_.history.details_of(transaction).decided_at;
    if (decided_at == 0 || decided_at > events_.size()) return transaction.invoked;
    const EventRef last = events_[decided_at - 1];
    const LogOperation& operation = check_.history.operations[last.operation];
    return last.completion ? operation.completed : operation.invoked;
  }

  void report(std::string_view variant, const Exchange& fetch, const ShareDelivery& delivery,
              const Sentence& how) const {
    check_.report(anomaly::share_bad_delivery, variant, delivery.offset, fetch.ended,
                  say("went to {} {}", part::Process{fetch.request->process}, how));
  }

  const QueueCheck& check_;
  std::vector<EventRef> events_;
};

}  // namespace

void check_delivered_records(const QueueCheck& check) {
  const DeliveredRecords records(check);
  for (const Exchange& exchange : check.model.exchanges()) records.check_response(exchange);
}

}  // namespace faultline::checkers::shares
