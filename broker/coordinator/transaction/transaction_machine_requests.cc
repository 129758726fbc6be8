// The decisions of TransactionMachine for the requests of producers. A client retries a request
// whose response was lost, so each rule must distinguish a retry from the request of a zombie (a
// fenced producer).
#include <algorithm>
#include <iterator>

#include "base/sort.h"
#include "broker/catalog/bugs.h"
#include "broker/catalog/counters.h"
#include "broker/catalog/probes.h"
#include "broker/coordinator/transaction/transaction_machine.h"
#include "broker/metadata/topic_name.h"

namespace faultline::transaction {
namespace {

bool is_holder(const Transaction& transaction, Producer producer) {
  return producer == transaction.holder() && producer.epoch != exhausted_epoch;
}

bool was_holder(const Transaction& transaction, Producer producer) {
  return producer.epoch >= 0 && producer == transaction.previous;
}

ApiError not_the_holder(const Transaction& transaction, Producer producer) {
  const bool known = producer.id == transaction.holder().id || was_holder(transaction, producer);
  return ApiError(known ? ErrorCode::producer_fenced : ErrorCode::invalid_producer_id_mapping);
}

}  // namespace

Outcome<> check_partition(const metadata::ClusterImage& image, std::string_view topic,
                          std::int32_t index) {
  const metadata::TopicImage* found = image.topic(topic);
  if (found == nullptr || index < 0 || index >= std::ssize(found->partitions))
    return ApiError(ErrorCode::unknown_topic_or_partition);
  if (metadata::is_internal_topic(topic) && topic != metadata::offsets_topic)
    return ApiError(ErrorCode::invalid_topic_exception);
  return {};
}

bool TransactionMachine::needs_producer_id(std::string_view id) const {
  const Entry* entry = find(id);
  return entry == nullptr || entry->transaction.holder().epoch >= exhausted_epoch - 1;
}

Outcome<Producer> TransactionMachine::init(Step& step, const std::string& id,
                                           std::int32_t timeout_ms, Producer expected,
                                           FreshId fresh) {
  step.caused_by(coordinator::StepCause::init, id, {}, expected.epoch, expected.id);
  if (timeout_ms <= 0 || timeout_ms * 1ms > commons_.timeout_max)
    return ApiError(ErrorCode::invalid_transaction_timeout);

  Transaction next;
  if (const Entry* entry = find(id)) {
    next = entry->transaction;
    const bool repeated = was_holder(next, expected);
    if (expected != Producer() && !repeated && !is_holder(next, expected))
      return ApiError(ErrorCode::producer_fenced);
    if (next.is_prepared()) return ApiError(ErrorCode::concurrent_transactions);
    if (next.state == State::ongoing) {
      reachable(probes::open_transaction_fenced);
      next.previous = expected;
      prepare(step, id, std::move(next), /*commit=*/false, /*bumps=*/true);
      return ApiError(ErrorCode::concurrent_transactions);
    }
    if (!repeated && next.producer.epoch < exhausted_epoch) ++next.producer.epoch;
  } else {
    TRY(check_excess(id, next));
    TRY(free_memory_for_id(step));
  }

  const bool needs_id = next.producer == Producer() || next.producer.epoch == exhausted_epoch;
  const auto first_epoch = first_value<std::int16_t>(counters::transaction_epoch, 0);
  const Producer producer = needs_id ? Producer{fresh.value(), first_epoch} : next.producer;
  write(step, id,
        {.producer = producer, .previous = expected, .timeout_ms = timeout_ms, .partitions = {}});
  return producer;
}

/// Returns the transaction, provided that `producer` holds the id and no commit or abort is in
/// progress.
Outcome<const Transaction*> TransactionMachine::held_by(std::string_view id,
                                                        Producer producer) const {
  const Entry* entry = find(id);
  if (entry == nullptr) return ApiError(ErrorCode::invalid_producer_id_mapping);
  if (!is_holder(entry->transaction, producer)) return not_the_holder(entry->transaction, producer);
  if (entry->transaction.is_prepared()) return ApiError(ErrorCode::concurrent_transactions);
  return &entry->transaction;
}

Outcome<> TransactionMachine::add(Step& step, const std::string& id, Producer producer,
                                  std::vector<TopicPartition> partitions) {
  step.caused_by(coordinator::StepCause::add, id, {}, producer.epoch, producer.id);
  const Transaction* present = TRY(held_by(id, producer));
  sort_range(partitions);
  partitions.erase(std::unique(partitions.begin(), partitions.end()), partitions.end());
  if (present->state == State::ongoing && std::ranges::includes(present->partitions, partitions))
    return {};

  Transaction next = *present;
  next.partitions.clear();
  std::ranges::set_union(present->partitions, partitions, std::back_inserter(next.partitions));
  if (record_bytes(id, next) > commons_.record_bytes_max)
    return ApiError(ErrorCode::policy_violation);
  TRY(check_excess(id, next));

  // Transactions with many partitions may use only seven eighths of the memory. The rest is
  // reserved for ordinary transactions.
  constexpr std::size_t usual_partitions_max = 64;
  const std::int64_t limit = next.partitions.size() > usual_partitions_max
                                 ? commons_.bytes_max / 8 * 7
                                 : commons_.bytes_max;
  if (commons_.bytes >= limit) return ApiError(ErrorCode::throttling_quota_exceeded);

  if (std::exchange(next.state, State::ongoing) != State::ongoing) next.started_ms = step.wall_ms;
  // This request proves that the client received its current epoch, so the client will not retry
  // with the previous epoch.
  next.previous = {};
  write(step, id, std::move(next));
  return {};
}

Outcome<> TransactionMachine::verify(std::string_view id, Producer producer,
                                     const TopicPartition& partition) const {
  const Transaction* present = TRY(held_by(id, producer));
  if (!std::ranges::binary_search(present->partitions, partition))
    return ApiError(ErrorCode::transaction_abortable);
  return {};
}

Outcome<Producer> TransactionMachine::end(Step& step, const std::string& id, const Ending& ending,
                                          FreshId fresh) {
  step.caused_by(ending.commit ? coordinator::StepCause::commit : coordinator::StepCause::abort, id,
                 {}, ending.producer.epoch, ending.producer.id);
  const Entry* entry = find(id);
  if (entry == nullptr) return ApiError(ErrorCode::invalid_producer_id_mapping);

  Transaction next = entry->transaction;
  const bool has_ended = next.state != State::empty && next.state != State::ongoing;
  bool bumps = ending.bumps;
  // Known bug: the next transaction has the same epoch, so a late copy of this request ends that
  // transaction.
  if (bug(bugs::kafka_17754)) bumps = false;
  if (has_ended && (bumps ? was_holder(next, ending.producer) : is_holder(next, ending.producer))) {
    reachable(probes::end_repeated);
    return end_again(step, id, std::move(next), ending.commit, fresh);
  }

  TRY(held_by(id, ending.producer));
  // In version 2 a client may not know whether a write has begun a transaction, so it can always
  // abort.
  if (next.state != State::ongoing && (ending.commit || !bumps))
    return ApiError(ErrorCode::invalid_txn_state);

  if (bumps) next.previous = next.producer;
  if (bumps && next.producer.epoch == exhausted_epoch - 1) next.next_producer_id = fresh.value();
  prepare(step, id, std::move(next), ending.commit, bumps);
  return entry->transaction.holder();
}

/// Handles an EndTxn request for a transaction that has already ended.
Outcome<Producer> TransactionMachine::end_again(Step& step, const std::string& id,
                                                Transaction ended, bool commit, FreshId fresh) {
  // A commit finds an abort with a new epoch if the transaction has timed out. INVALID_TXN_STATE
  // would blame the client (KAFKA-20785).
  const ErrorCode refusal =
      commit && ended.bumped ? ErrorCode::producer_fenced : ErrorCode::invalid_txn_state;
  if (ended.commits() != commit) return ApiError(refusal);
  if (ended.holder().epoch != exhausted_epoch) return ended.holder();
  // A transaction timeout has used the last epoch. The timer could not allocate a new producer id,
  // so this request does it.
  if (ended.is_prepared()) return ApiError(ErrorCode::concurrent_transactions);
  ended.producer = {fresh.value(), 0};
  write(step, id, ended);
  return ended.producer;
}

}  // namespace faultline::transaction
