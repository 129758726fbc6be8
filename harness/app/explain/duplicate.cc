// The cause of a duplicate: what happened between two writes in the record's history.
#include <fmt/format.h>

#include <algorithm>

#include "harness/app/explain/cause.h"
#include "harness/app/explain/library_errors.h"
#include "harness/app/explain/mistakes.h"
#include "harness/app/explain/queue_cause.h"
#include "harness/app/records/channel.h"
#include "harness/app/records/text.h"

namespace faultline::harness {
namespace {

using checkers::OutputRecord;
using protocol::ApiKey;
using protocol::ErrorCode;

// Returns whether the client library resent the record with a new epoch, because a broker had
// rejected a batch as out of order.
bool was_epoch_raised(const AppTrace& seen, const Exchange& first, const Exchange& second,
                      const OutputRecord& record) {
  const ProducedBatch& earlier = *batch_with(first, record);
  const ProducedBatch& later = *batch_with(second, record);
  if (earlier.producer_id != later.producer_id || earlier.epoch == later.epoch) return false;
  return std::ranges::any_of(wire_of(seen).exchanges, [&](const Exchange& one) {
    const bool is_between =
        one.start == first.start && one.responded >= first.sent && one.responded <= second.sent;
    return is_between && one.error == ErrorCode::out_of_order_sequence_number;
  });
}

bool has_changed_group(const AppTrace& seen, std::size_t first, std::size_t second) {
  const auto before = wire_of(seen).groups.find(first);
  const auto after = wire_of(seen).groups.find(second);
  if (before == wire_of(seen).groups.end() || after == wire_of(seen).groups.end()) return false;
  return std::ranges::none_of(
      before->second, [&](const std::string& group) { return after->second.contains(group); });
}

/// Returns whether the second send is an idempotent producer's retry, which the broker recognises.
bool is_same_batch(const Exchange* first, const Exchange* second, const OutputRecord& record) {
  const ProducedBatch* earlier = first == nullptr ? nullptr : batch_with(*first, record);
  const ProducedBatch* later = second == nullptr ? nullptr : batch_with(*second, record);
  return earlier != nullptr && later != nullptr && earlier->producer_id >= 0 &&
         earlier->producer_id == later->producer_id && earlier->epoch == later->epoch &&
         earlier->sequence == later->sequence;
}

/// Returns the mistake of a program that processes an input again, and has no transaction.
const mistakes::Mistake& mistake_of_second_write(const AppTrace& seen, const Step& write,
                                                 bool has_ended) {
  if (write.call != nullptr) return mistake_of_repetition(seen, *write.call);
  return has_ended ? mistakes::no_transaction : mistakes::work_after_revoke;
}

// The program's transactions hold its offsets, so the broker should have refused one of them.
Explanation despite_transactions(const AppTrace& seen, const Step& first, const Step& second,
                                 const std::string& it) {
  const Exchange* rejoin = find_rejoin(seen, *first.exchange, *second.exchange);
  const auto lacks_generation = [](const Exchange& one) {
    return one.api == ApiKey::txn_offset_commit && !one.has_generation;
  };
  if (rejoin == nullptr || std::ranges::none_of(wire_of(seen).exchanges, lacks_generation))
    return {fmt::format("it processed {} twice, although its transactions hold the offsets", it)};
  return {fmt::format("it processed {} before and after it joined its group again. Its "
                      "transactions carry no generation of the group, so the broker accepted both",
                      it),
          mistakes::unfenced_transaction.id,
          {rejoin}};
}

Explanation after_second_delivery(const History& run, const Step& first, const Step& second,
                                  const std::string& it) {
  const AppTrace& seen = run.trace();
  if (has_changed_group(seen, first.start, second.start))
    return {fmt::format("it processed {} again under another group.id", it),
            mistakes::changed_group.id};

  const bool is_transactional = first.exchange != nullptr && second.exchange != nullptr &&
                                first.exchange->api == ApiKey::end_txn;
  if (is_transactional && wire_of(seen).traits.contains(ApiKey::txn_offset_commit))
    return despite_transactions(seen, *run.first(Step::Kind::received), second, it);

  const Step* end = run.end_of(first.start);
  const bool has_ended = end != nullptr && end->at <= second.at;
  const Step& earlier = *run.first(Step::Kind::received);
  const Step& later = *run.last(Step::Kind::received, second.at);
  const bool has_lost_partition = first.start != second.start ||
                                  find_rejoin(seen, *earlier.exchange, *later.exchange) != nullptr;
  if (!has_ended && !has_lost_partition)
    return {fmt::format("it fetched and wrote {} twice, without a restart or a rebalance", it),
            first.call != nullptr ? mistake_of_second_write(seen, first, false).id : ""};

  // A process may have fetched the record long before another one committed it.
  const Step* commit = run.first(Step::Kind::committed);
  const bool was_committed = commit != nullptr && commit->is_known && commit->at < later.at;
  if (was_committed)
    return {fmt::format("it committed {}, and fetched and wrote it again all the same", it)};
  return {fmt::format("it {} {}, and {} before it had committed the offset; so the input was "
                      "processed again",
                      is_transactional ? "committed the transaction with" : "wrote", it,
                      has_ended ? end->text : "lost its partition"),
          (is_transactional ? mistakes::offsets_outside
                            : mistake_of_second_write(seen, first, has_ended))
              .id};
}

Explanation between(const History& run, const Step& first, const Step& second,
                    const OutputRecord& record, const std::string& it) {
  const AppTrace& seen = run.trace();
  if (std::optional<Explanation> error = find_library_error(seen);
      error && first.exchange != nullptr)
    return *error;

  const Step* earlier = run.first(Step::Kind::received);
  const Step* later = run.last(Step::Kind::received, second.at);
  const bool is_retry =
      first.start == second.start && !first.is_known && (later == nullptr || later->at < first.at);
  if (!is_retry && later != nullptr && earlier != later && later->move != nullptr)
    return {fmt::format("it wrote {}, and {}; so the message was delivered again", it,
                        reason_of_redelivery(run, first, *later)),
            first.call != nullptr ? mistake_of_repetition(seen, *first.call).id : ""};
  if (!is_retry && later != nullptr && earlier != later && later->exchange != nullptr &&
      earlier->exchange != nullptr)
    return after_second_delivery(run, first, second, it);

  const Step* end = run.end_of(first.start);
  if (end != nullptr && end->at <= second.at)
    return {fmt::format("it wrote {}, {}, and wrote it again", it, end->text),
            first.call != nullptr ? mistake_of_second_write(seen, first, true).id : ""};
  if (first.is_known) return {fmt::format("it wrote {} twice, and knew of both writes", it)};

  const bool is_send = first.exchange != nullptr && first.exchange->api == ApiKey::produce &&
                       second.exchange != nullptr && second.exchange->api == ApiKey::produce;
  std::string_view mistake =
      first.call != nullptr ? mistake_of_second_write(seen, first, false).id : "";
  if (is_send) mistake = mistake_of_retry(seen, *first.exchange, *second.exchange, record);
  return {fmt::format("it sent {}, received no success, and sent it again", it), mistake};
}

}  // namespace

std::string_view mistake_of_retry(const AppTrace& seen, const Exchange& first,
                                  const Exchange& second, const OutputRecord& record) {
  if (batch_with(first, record)->producer_id < 0) return mistakes::no_idempotence.id;
  if (was_epoch_raised(seen, first, second, record)) return mistakes::raised_epoch.id;
  return is_same_batch(&first, &second, record) ? "" : mistakes::own_retry.id;
}

Explanation cause_of_duplicate(const History& run, const History& baseline,
                               const OutputRecord& record, const std::string& it) {
  const auto is_copy = [&](const FedRecord& fed) { return fed.inputs == record.inputs; };
  if (record.inputs.size() == 1 && std::ranges::count_if(run.trace().input, is_copy) >
                                       std::ranges::count_if(baseline.trace().input, is_copy))
    return {fmt::format("its input had {} twice, and it processed both",
                        run.trace().identity.input_ids().id_of(record.inputs.front())),
            mistakes::duplicate_input.id};

  // A record may need several statements, so two writes count only if they are the same.
  std::vector<const Step*> writes;
  for (const Step& step : run.steps()) {
    if (step.kind == Step::Kind::written || step.is_in_doubt()) writes.push_back(&step);
  }
  for (const bool accepts_doubt : {false, true}) {
    for (auto second = writes.rbegin(); second != writes.rend(); ++second) {
      const auto first = std::ranges::find_if(writes, [&](const Step* one) {
        return one < *second && one->statement == (*second)->statement &&
               !is_same_batch(one->exchange, (*second)->exchange, record) &&
               (accepts_doubt ||
                (one->kind == Step::Kind::written && (*second)->kind == one->kind));
      });
      if (first == writes.end()) continue;
      Explanation explanation = between(run, **first, **second, record, it);
      if ((*first)->call == nullptr || !(*first)->call->is_one_way)
        explanation.decisive = {(*first)->exchange, (*first)->call};
      return explanation;
    }
  }
  return {};
}

}  // namespace faultline::harness
