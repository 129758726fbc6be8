// The coordinator's side of AddPartitionsToTxn. A request from another broker carries the
// transactions of many clients. The coordinator therefore appends all records before it waits for
// the first commit, and uses short timeouts, so that one slow transaction does not delay the others
// for long.
#include <algorithm>
#include <utility>

#include "broker/coordinator/transaction_coordinator.h"

namespace faultline::coordinator {
namespace {

constexpr Duration batched_markers_timeout = 100ms;
constexpr Duration batched_commit_timeout = 1s;

template <class Check>
AdditionResult result_of(const Addition& addition, const Check& check) {
  AdditionResult result{addition.transactional_id, {}};
  for (const auto& topic : addition.topics) {
    result.topic_results.push_back({topic.name, {}});
    for (const std::int32_t index : topic.partitions) {
      const Outcome<> checked = check(topic.name, index);
      result.topic_results.back().results_by_partition.push_back(
          {index, checked ? ErrorCode::none : checked.error().code});
    }
  }
  return result;
}

bool has_code(const AdditionResult& result, ErrorCode code) {
  return std::ranges::any_of(result.topic_results, [&](const auto& topic) {
    return std::ranges::any_of(topic.results_by_partition,
                               [&](const auto& one) { return one.partition_error_code == code; });
  });
}

Outcome<std::vector<TopicPartition>> checked_partitions(const Addition& addition,
                                                        const metadata::ClusterImage& image) {
  std::vector<TopicPartition> partitions;
  for (const auto& topic : addition.topics) {
    for (const std::int32_t index : topic.partitions) {
      TRY(transaction::check_partition(image, topic.name, index));
      partitions.push_back({topic.name, index});
    }
  }
  return partitions;
}

/// Adds or verifies the partitions. If any partition is invalid, the valid partitions get
/// OPERATION_NOT_ATTEMPTED.
AdditionResult decide_addition(transaction::TransactionMachine& machine, Step& step,
                               const Addition& addition) {
  const transaction::Producer producer{addition.producer_id, addition.producer_epoch};
  step.caused_by(StepCause::other, addition.transactional_id);
  Outcome<std::vector<TopicPartition>> partitions = checked_partitions(addition, step.image);
  if (partitions && !addition.verify_only) {
    return same_for_all(
        addition, machine.add(step, addition.transactional_id, producer, *std::move(partitions)));
  }
  return result_of(addition, [&](const std::string& topic, std::int32_t index) -> Outcome<> {
    if (partitions) return machine.verify(addition.transactional_id, producer, {topic, index});
    TRY(transaction::check_partition(step.image, topic, index));
    return ApiError(ErrorCode::operation_not_attempted);
  });
}

AdditionResult take_addition(Shard& shard, const Addition& addition) {
  Outcome<AdditionResult> result = shard.step<transaction::TransactionMachine>(
      [&](transaction::TransactionMachine& machine, Step& step) {
        return decide_addition(machine, step, addition);
      });
  return result ? *std::move(result) : same_for_all(addition, result.error());
}

/// Waits until `result` is safe to send: a success must be committed, and a fatal error needs
/// confirmed leadership.
Outcome<> wait_until_certain(Shard& shard, const AdditionResult& result, Time deadline) {
  // As in Kafka, a request without partitions begins a transaction too.
  const bool is_empty = std::ranges::all_of(
      result.topic_results, [](const auto& topic) { return topic.results_by_partition.empty(); });
  if (is_empty || has_code(result, ErrorCode::none)) {
    const transaction::TransactionMachine::Entry* entry =
        shard.machine<transaction::TransactionMachine>().find(result.transactional_id);
    // Later records belong to other transactional ids, so this request does not need to wait for
    // them.
    if (entry != nullptr && entry->offset < shard.partition().high_watermark())
      return shard.check_serving();
    return shard.wait_committed(deadline);
  }
  // These errors are fatal for the client or its transaction. The coordinator first confirms that
  // it has not been replaced.
  const bool grave = has_code(result, ErrorCode::producer_fenced) ||
                     has_code(result, ErrorCode::invalid_producer_id_mapping) ||
                     has_code(result, ErrorCode::transaction_abortable);
  return grave ? shard.confirm_leading() : Outcome<>();
}

}  // namespace

AdditionResult same_for_all(const Addition& addition, const Outcome<>& outcome) {
  return result_of(addition, [&](const std::string&, std::int32_t) { return outcome; });
}

std::size_t TransactionCoordinator::record_bytes(const std::string& id) const {
  const Outcome<std::shared_ptr<Shard>> shard = shard_of(id);
  const transaction::TransactionMachine::Entry* entry =
      shard ? (*shard)->machine<transaction::TransactionMachine>().find(id) : nullptr;
  return entry == nullptr ? 0 : transaction::record_bytes(id, entry->transaction);
}

std::vector<AdditionResult> TransactionCoordinator::add(std::span<const Addition> additions) {
  std::vector<AdditionResult> results;
  std::vector<std::shared_ptr<Shard>> shards;
  for (const Addition& addition : additions) {
    const Outcome<std::shared_ptr<Shard>> shard = shard_of(addition.transactional_id);
    shards.push_back(shard ? *shard : nullptr);
    results.push_back(shard ? take_addition(**shard, addition)
                            : same_for_all(addition, shard.error()));
  }

  for (std::size_t i = 0; i < additions.size(); ++i) {
    if (additions[i].verify_only || !has_code(results[i], ErrorCode::concurrent_transactions))
      continue;
    if (wait_for_markers(*shards[i], additions[i].transactional_id, batched_markers_timeout)) {
      results[i] = take_addition(*shards[i], additions[i]);
    }
  }

  const Time deadline = after(host_.env.clock.now(),
                              additions.size() > 1 ? batched_commit_timeout : host_.commit_timeout);
  for (std::size_t i = 0; i < additions.size(); ++i) {
    if (shards[i] == nullptr) continue;
    if (has_code(results[i], ErrorCode::throttling_quota_exceeded))
      note_refusal(additions[i].transactional_id);
    if (const Outcome<> certain = wait_until_certain(*shards[i], results[i], deadline); !certain)
      results[i] = same_for_all(additions[i], certain);
  }
  return results;
}

}  // namespace faultline::coordinator
