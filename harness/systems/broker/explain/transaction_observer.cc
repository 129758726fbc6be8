#include "harness/systems/broker/explain/transaction_observer.h"

#include <algorithm>

#include "broker/protocol/marker.h"

namespace faultline::harness {
namespace {

reports::LogBatch::Kind kind_of_batch(const protocol::BatchView& batch) {
  using Kind = reports::LogBatch::Kind;
  if (!batch.is_control()) return batch.is_transactional() ? Kind::transactional : Kind::plain;
  const auto marker = protocol::read_marker(batch);
  if (!marker) return Kind::plain;
  return marker->commit ? Kind::commit_marker : Kind::abort_marker;
}

}  // namespace

void TransactionObserver::check(const Partition& replica, Time now) {
  if (!replica.leads() || replica.leader_epoch() < leader_epoch_) return;

  // After a leader change, the recorded batches are valid only up to the start of the new epoch.
  std::int64_t common_end = replica.log_end_offset();
  if (replica.leader_epoch() != leader_epoch_) {
    leader_epoch_ = replica.leader_epoch();
    timeline_.partition = to_string(replica.topic_partition());
    const auto& epochs = replica.log().epoch_starts();
    if (!epochs.empty() && epochs.back().epoch == leader_epoch_)
      common_end = epochs.back().start_offset;
  }

  if (common_end < end_) remove_from(common_end, now);
  note_appends(replica.log().tail(), now);
  end_ = replica.log_end_offset();

  reports::LeaderOffsets offsets{.last_stable = replica.last_stable_offset(),
                                 .watermark = replica.high_watermark(),
                                 .end = end_};
  if (!timeline_.leader.empty()) {
    offsets.at = timeline_.leader.back().at;
    if (offsets == timeline_.leader.back()) return;
  }
  offsets.at = now;
  timeline_.leader.push_back(offsets);
}

void TransactionObserver::remove_from(std::int64_t offset, Time now) {
  for (reports::LogBatch& batch : timeline_.batches) {
    if (!batch.removed && batch.last >= offset) batch.removed = now;
  }
  end_ = offset;
}

void TransactionObserver::note_appends(const TailCache& tail, Time now) {
  std::int64_t from = end_;
  while (from < tail.end().value_or(0) && !tail.holds(from)) ++from;
  if (!tail.holds(from)) return;
  for (const Slice& bytes :
       tail.read(from, {.upper_bound = INT64_MAX, .max_bytes = SIZE_MAX}).batches) {
    const protocol::BatchView batch = protocol::BatchView::parse(bytes).value();
    timeline_.batches.push_back({.appended = now,
                                 .first = batch.base_offset(),
                                 .last = batch.last_offset(),
                                 .kind = kind_of_batch(batch),
                                 .producer = batch.producer_id(),
                                 .epoch = batch.producer_epoch()});
  }
}

}  // namespace faultline::harness
