#include "broker/server/handlers/produce_transaction.h"

#include <optional>
#include <utility>
#include <vector>

#include "broker/coordinator/transaction_coordinator.h"
#include "broker/metadata/topic_name.h"

namespace faultline {
namespace {

std::optional<protocol::BatchView> transactional_batch(const protocol::Records& records) {
  Result<protocol::BatchView> batch = protocol::BatchView::parse(records.joined());
  if (!batch || !batch->is_transactional() || !batch->has_producer_id()) return std::nullopt;
  return *std::move(batch);
}

// Producers do not expect coordinator errors from a partition, but all producers retry after
// NOT_ENOUGH_REPLICAS.
ApiError as_produce_error(const ApiError& rejection, protocol::Version version) {
  constexpr protocol::Version abortable_since = 11;
  switch (rejection.code) {
    case ErrorCode::transaction_abortable:
      return ApiError(version >= abortable_since ? rejection.code : ErrorCode::invalid_txn_state,
                      "the partition is not in an ongoing transaction");
    case ErrorCode::concurrent_transactions:
      return ApiError(version >= produce_adds_partitions_since ? rejection.code
                                                               : ErrorCode::not_enough_replicas,
                      "the producer's last transaction is still being ended");
    case ErrorCode::coordinator_load_in_progress:
      return ApiError(ErrorCode::not_enough_replicas,
                      "the transaction coordinator is not available");
    default: return rejection;
  }
}

}  // namespace

ProduceTransaction::ProduceTransaction(Broker& broker, const protocol::ProduceRequest& request,
                                       protocol::Version version)
    : version_(version), has_id_(request.transactional_id.has_value()) {
  if (!has_id_) return;

  coordinator::TransactionClaim claim{.transactional_id = *request.transactional_id,
                                      .adds = version >= produce_adds_partitions_since};
  std::vector<std::shared_ptr<Partition>> kept;
  std::vector<Partition*> partitions;
  for (const auto& topic : request.topic_data) {
    if (metadata::is_internal_topic(topic.name)) continue;
    for (const auto& wanted : topic.partition_data) {
      maybe_yield();
      const std::optional<protocol::BatchView> batch = transactional_batch(wanted.records);
      const Outcome<std::shared_ptr<Partition>> found =
          broker.replicas().partition(topic.name, wanted.index);
      if (!batch || !found || !guards_.try_emplace((*found)->id()).second) continue;
      claim.producer_id = batch->producer_id();
      claim.producer_epoch = batch->producer_epoch();
      partitions.push_back(kept.emplace_back(*found).get());
    }
  }

  std::vector<Outcome<TransactionGuard>> guards =
      broker.transactions().add_partitions_manager().add_or_verify(claim, partitions);
  for (std::size_t i = 0; i < partitions.size(); ++i)
    guards_[partitions[i]->id()] = std::move(guards[i]);
}

Outcome<TransactionGuard> ProduceTransaction::guard_for(const Partition& partition,
                                                        const protocol::BatchView& batch) const {
  const auto found = guards_.find(partition.id());
  // A partition has no guard if it moved to this broker after the guards were taken.
  if (found == guards_.end()) return ApiError(ErrorCode::not_leader_or_follower);
  const Outcome<TransactionGuard>& guard = found->second;
  if (!guard) return as_produce_error(guard.error(), version_);
  if (guard->producer_id == batch.producer_id() && guard->producer_epoch == batch.producer_epoch())
    return guard;
  return ApiError(ErrorCode::invalid_record,
                  "the transactional batches of a request differ in producer id or epoch");
}

Outcome<AppendedBatch> ProduceTransaction::append(Partition& partition,
                                                  const protocol::Records& records,
                                                  std::int16_t acks,
                                                  const CheckedBatch* early) const {
  const std::optional<protocol::BatchView> batch = transactional_batch(records);
  if (!batch) return partition.append(records, acks, version_, nullptr, early);
  if (!has_id_)
    return ApiError(ErrorCode::transactional_id_authorization_failed,
                    "a transactional batch without a transactional id");
  const Outcome<TransactionGuard> guard = guard_for(partition, *batch);
  return guard ? partition.append(records, acks, version_, &*guard, early) : guard.error();
}

}  // namespace faultline
