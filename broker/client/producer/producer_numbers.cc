// Numbers the batches of an idempotent producer. A batch gets its number when it is first sent and
// keeps the number across all retries, so that brokers recognise duplicates (KIP-98). A new epoch
// begins after a gap in the numbers (KIP-360).
#include "base/sequence.h"
#include "broker/catalog/counters.h"
#include "broker/client/producer/producer.h"
#include "broker/protocol/messages/init_producer_id.h"

namespace faultline::client {

using protocol::ErrorCode;

/// Returns whether the queue's next batch can be numbered. If not, requests a producer id.
bool Producer::can_number(Queue& queue) {
  if (!queue.numbering.has_value() && transaction_.has_value())
    queue.numbering = transaction_->epoch;
  if (queue.numbering.has_value()) return true;
  if (producer_id_.has_value()) {
    queue.numbering =
        BatchNumber{*producer_id_, first_value<std::int16_t>(counters::producer_epoch, 0),
                    first_value(counters::sequence, 0)};
    return true;
  }
  if (!std::exchange(asking_producer_id_, true))
    tasks_.spawn("producer.id", [this] { ask_producer_id(); });
  return false;
}

/// Gives the batch the next number, unless the batch may already be in a log under its current
/// number.
void Producer::number(Queue& queue, Batch& batch) const {
  if (batch.number.has_value() &&
      (batch.maybe_appended || batch.number->same_epoch(*queue.numbering)))
    return;
  batch.number = *queue.numbering;
  batch.position = queue.numbered++;
  batch.encoded.reset();
  queue.numbering->base_sequence =
      sequence_after(queue.numbering->base_sequence, batch.records.size());
}

/// Suspends until the producer has an id or has permanently failed to get one. On failure, the
/// batches that are waiting for an id fail too.
void Producer::ask_producer_id() {
  protocol::InitProducerIdRequest request;
  request.transaction_timeout_ms = INT32_MAX;  // There is no transaction.
  const Time deadline = after(clock_.now(), config_.delivery_timeout);

  // Ask the brokers in turn, because a broker without a connection to the controller may have no
  // ids left.
  std::optional<std::int32_t> asked;
  const auto attempt = [&]() -> ClientResult<std::int64_t> {
    const protocol::InitProducerIdResponse response =
        TRY(cluster_.call_next(asked, request, {.deadline = deadline}));
    if (response.error_code == ErrorCode::none) return response.producer_id;
    cluster_.observe({protocol::ApiKey::init_producer_id, response.error_code});
    return ClientError(response.error_code, "InitProducerId");
  };
  const ClientResult<std::int64_t> id = cluster_.retrying(deadline, attempt);

  asking_producer_id_ = false;
  if (id) {
    producer_id_ = *id;
  } else if (id.error().is_cancelled()) {
    return;
  } else {
    // A batch without a number was never sent, so the error is definite for its records.
    ClientError error = id.error();
    error.definite = true;
    for (auto& [partition, queue] : queues_) {
      if (queue.numbering.has_value()) continue;
      const std::deque<std::shared_ptr<Batch>> waiting = queue.batches;
      for (const auto& batch : waiting) {
        if (!batch->number.has_value()) finish(queue, *batch, error);
      }
    }
  }
  changed_.notify_all();
}

/// Returns whether a batch may be sent again after `error`. Sequence numbers are consecutive, so a
/// broker refuses a batch if the preceding batch is missing. If this producer still has earlier
/// batches without a final result, it resends them all in order.
///
/// Otherwise the broker has lost the preceding batch or has forgotten this producer. If the refused
/// batch is certainly in no log, the producer sends it under a new epoch. If the batch may be in a
/// log, the broker may be a deposed leader, and the next leader would append the batch a second
/// time under a new epoch. So the producer resends the batch unchanged to the current leader, for
/// as long as one request may take. After that time, the batch's outcome is unknown. (Kafka's own
/// client uses a new epoch in this case too, and may write the batch twice.)
bool Producer::goes_again(Queue& queue, Batch& batch, const ClientError& error) {
  const bool gap = error.code == ErrorCode::out_of_order_sequence_number ||
                   error.code == ErrorCode::unknown_producer_id;
  const bool fenced = error.code == ErrorCode::invalid_producer_epoch;
  if (!batch.number.has_value() || !(gap || fenced)) return error.retriable();

  // The batch is outdated if this producer ended its epoch while the batch was in flight.
  const bool outdated = !queue.numbering.has_value() || !batch.number->same_epoch(*queue.numbering);
  const bool may_renumber = config_.cluster.like_java && !transaction_.has_value();
  if (outdated && may_renumber) batch.number.reset();
  if (outdated && (!batch.maybe_appended || may_renumber)) return true;

  if (fenced) return false;
  if (&batch != queue.batches.front().get()) return true;
  if (may_renumber) batch.number.reset();
  if (batch.maybe_appended && !may_renumber) {
    cluster_.mark_stale(queue.partition.topic);
    if (!batch.gap_deadline)
      batch.gap_deadline = after(clock_.now(), config_.cluster.connection.request_timeout);
    return clock_.now() < *batch.gap_deadline;
  }

  if (transaction_.has_value()) return false;
  begin_epoch(queue);
  return true;
}

/// Handles the sequence numbers of a batch that has failed permanently. The next batch reuses them
/// if the failed batch is certainly not in the log and no later batch was numbered. Otherwise the
/// sequence is broken.
void Producer::numbers_left_over(Queue& queue, const Batch& batch, const ClientError& error) {
  if (transaction_.has_value()) return transaction_->fail(error);
  if (!batch.number.has_value() || !queue.numbering.has_value() ||
      !batch.number->same_epoch(*queue.numbering))
    return;
  const bool fenced = error.code == ErrorCode::invalid_producer_epoch;
  const bool was_last = batch.position + 1 == queue.numbered;
  if (error.definite && !fenced && was_last) {
    queue.numbering->base_sequence = batch.number->base_sequence;
  } else {
    begin_epoch(queue);
  }
}

/// Restarts the queue's sequence numbers in the next epoch. If the epochs are exhausted, discards
/// the producer id, so that a new id is requested.
void Producer::begin_epoch(Queue& queue) {
  BatchNumber& numbering = *queue.numbering;
  queue.known_by.reset();
  if (numbering.producer_epoch == INT16_MAX) {
    queue.numbering.reset();
    producer_id_.reset();
    ++discarded_ids_;
    return;
  }
  ++numbering.producer_epoch;
  numbering.base_sequence = 0;
}

/// Requires: the producer is transactional and has no pending batches.
void Producer::use_epoch(const BatchNumber& epoch) {
  transaction_->epoch = epoch;
  for (auto& [partition, queue] : queues_) {
    ENSURE(queue.batches.empty());
    queue.numbering.reset();
    queue.known_by.reset();
  }
}

}  // namespace faultline::client
