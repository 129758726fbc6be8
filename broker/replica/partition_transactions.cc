// A leader's part in transactions: it decides which batch may open a transaction, and appends the
// markers that end transactions.
//
// A transaction that the coordinator does not know would never get a marker, and would block the
// last stable offset forever. So the leader asks the coordinator before it lets a batch open a
// transaction. The response is stale if a marker arrives in the meantime. To detect this, the
// leader first saves the producer's state in a `TransactionGuard`, and compares it with the current
// state in the same step as the append (KIP-890).
#include <algorithm>

#include "broker/protocol/marker.h"
#include "broker/replica/partition.h"

namespace faultline {
namespace {

bool is_open_in(const replication::ProducerEntry* entry, std::int16_t epoch) {
  return entry != nullptr && entry->epoch == epoch && entry->transaction_start.has_value();
}

}  // namespace

Outcome<TransactionGuard> Partition::take_guard(replication::ProducerId producer_id,
                                                std::int16_t epoch) const {
  if (!leads()) return ApiError(ErrorCode::not_leader_or_follower);
  const replication::ProducerEntry* entry = log_->producers().find(producer_id);
  if (entry != nullptr && epoch < entry->epoch)
    return ApiError(ErrorCode::invalid_producer_epoch, "the producer has a later epoch");

  const bool open = is_open_in(entry, epoch);
  if (!open && !log_->has_capacity_for_transaction())
    return refuse_for(write_limits::aborted_transactions);

  return TransactionGuard{
      .producer_id = producer_id,
      .producer_epoch = epoch,
      .open = open,
      .leader_epoch = leader_epoch(),
      .last_offset = entry == nullptr ? -1 : entry->last_offset,
      .coordinator_epoch = entry == nullptr ? -1 : entry->last_marker.coordinator_epoch};
}

Outcome<> Partition::check_guard(const TransactionGuard& guard) const {
  const TransactionGuard present = TRY(take_guard(guard.producer_id, guard.producer_epoch));
  if (present.open || present == guard) return {};
  return ApiError(ErrorCode::concurrent_transactions,
                  "a transaction of the producer has ended meanwhile");
}

// The batch must already have passed the checks of the producer state.
Outcome<> Partition::admit_to_transaction(const protocol::BatchView& batch,
                                          protocol::Version produce_version,
                                          const TransactionGuard* guard) {
  if (guard == nullptr)
    return ApiError(ErrorCode::invalid_txn_state,
                    "a transactional batch without a transactional id");
  if (Outcome<> holds = check_guard(*guard); !holds) {
    if (holds.error().code != ErrorCode::concurrent_transactions) return holds;
    // Every client retries after this error code.
    return ApiError(ErrorCode::not_enough_replicas, holds.error().message);
  }

  if (log_->producers().find(batch.producer_id()) != nullptr) return {};
  // If each transaction has its own epoch, the first batch of a transaction has sequence 0.
  if (produce_version >= produce_adds_partitions_since && batch.base_sequence() != 0)
    return ApiError(ErrorCode::out_of_order_sequence_number,
                    "an earlier batch of the transaction is missing");
  return {};
}

Outcome<CommitTicket> Partition::append_marker(const replication::Marker& marker) {
  using replication::MarkerVerdict;
  if (!leads()) return ApiError(ErrorCode::not_leader_or_follower);

  const replication::ProducerEntry* entry = log_->producers().find(marker.producer_id);
  const MarkerVerdict verdict = replication::check_marker(marker, entry);
  if (verdict == MarkerVerdict::invalid_producer_epoch)
    return ApiError(ErrorCode::invalid_producer_epoch);
  if (verdict == MarkerVerdict::coordinator_fenced)
    return ApiError(ErrorCode::transaction_coordinator_fenced);
  // A duplicate marker gets its response when the original is committed.
  if (verdict == MarkerVerdict::needless) {
    return CommitTicket{log_->ticket_up_to(entry == nullptr ? 0 : entry->last_offset + 1),
                        leader_epoch()};
  }

  // If there is no room for another producer, refuse the marker so that the coordinator resends it.
  // It cannot be skipped: only a committed marker proves that no later leader has batches of the
  // transaction.
  if (entry == nullptr && !has_capacity_for_producer()) return refuse_for(*full_producer_limit());

  const replication::MarkerSource source = marker.by_operator ? entry->last_marker : marker.source;
  const protocol::MarkerRecord record{marker.commit, std::max(source.coordinator_epoch, 0),
                                      source.decision_offset};
  const protocol::BatchView batch = protocol::marker_batch(marker.producer_id, marker.epoch, record,
                                                           to_unix_ms(host_.env.clock.wall_now()));
  const Result<AppendInfo> appended = log_->append_own(batch, leader_epoch());
  if (!appended) return append_failure(appended.error());
  return CommitTicket{appended->ticket, leader_epoch()};
}

}  // namespace faultline
