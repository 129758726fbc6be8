// FetchedBatches: batches of one partition whose records were not returned to the user yet. They are checked and decoded one at a
// time, when their records are needed, so that a large response does not need much more memory.
//
// read_committed: the broker lists the transactions in the response that were aborted, by producer and first offset. Their
// batches are left out until the producer's abort marker ends them; several transactions of one producer follow one another
// (KIP-98).
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <vector>

#include "broker/client/record.h"
#include "broker/protocol/fetch.h"
#include "broker/protocol/record_batch.h"

namespace faultline::client {

class FetchedBatches {
 public:
  using Aborted = protocol::FetchResponse::Topic::Partition::AbortedTransaction;

  FetchedBatches() = default;
  /// Cuts `records` into batches; `position` is the next offset that the user has not seen.
  /// Errors: malformed, unsupported: the boundary between two batches cannot be found.
  static Result<FetchedBatches> cut(const Slice& records, std::int64_t position, std::vector<Aborted> aborted);

  bool empty() const { return next_ == unpacked_.size() && batches_.empty(); }
  /// Returns the leader epoch of the last data that take() moved the position past, or -1 if there
  /// was none.
  std::int32_t last_epoch() const { return last_epoch_; }

  /// Moves at most `records_max` records to `out`. Advances `position` past them, and past batches
  /// that are not for the user.
  /// Errors: as decode_batch, for the first invalid batch. The records before that batch have been
  /// moved.
  Result<> take(const TopicPartition& partition, std::size_t records_max, std::size_t batch_bytes_max, std::int64_t& position,
                std::vector<ConsumerRecord>& out);

 private:
  Result<> unpack(const TopicPartition& partition, std::size_t batch_bytes_max, std::int64_t position);
  Result<bool> is_for_the_user(const protocol::BatchView& batch);

  std::vector<protocol::BatchView> batches_;  // by offset, descending: the next one is at the back
  std::vector<ConsumerRecord> unpacked_;      // the records of the batch that was unpacked last
  std::size_t next_ = 0;                      // index into unpacked_
  std::int64_t unpacked_end_ = -1;            // the offset after that batch
  std::int32_t last_epoch_ = -1;              // the leader epoch of that batch
  /// by first offset, descending; a transaction is taken from the back when it begins
  std::vector<Aborted> aborted_;
  std::set<std::int64_t> aborting_producers_;
};

}  // namespace faultline::client
