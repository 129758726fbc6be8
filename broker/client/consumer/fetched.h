// FetchedBatches holds the batches of one partition whose records the user has not received yet.
// Each batch is checked and decoded only when its records are needed, so that a large response
// needs little extra memory.
//
// With read_committed, the response lists its aborted transactions by producer and first offset.
// The batches of such a transaction are skipped up to the producer's abort marker. The transactions
// of one producer never overlap (KIP-98).
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <vector>

#include "broker/client/record.h"
#include "broker/protocol/messages/fetch.h"
#include "broker/protocol/record_batch.h"

namespace faultline::client {

class FetchedBatches {
 public:
  using Aborted = protocol::FetchResponse::Topic::Partition::AbortedTransaction;

  FetchedBatches() = default;
  /// Cuts `records` into batches; `position` is the next offset that the user has not seen.
  /// Errors: malformed, unsupported: the boundary between two batches cannot be found.
  static Result<FetchedBatches> cut(const Slice& records, std::int64_t position,
                                    std::vector<Aborted> aborted);

  bool empty() const { return next_ == unpacked_.size() && batches_.empty(); }
  /// Returns the leader epoch of the last batch that take() unpacked, or -1 if there was none.
  std::int32_t last_epoch() const { return last_epoch_; }

  /// Moves at most `records_max` records to `out`. Advances `position` past them, and past batches
  /// that are not for the user.
  /// Errors: as decode_batch, for the first invalid batch. The records before that batch have been
  /// moved.
  Result<> take(const TopicPartition& partition, std::size_t records_max,
                std::size_t batch_bytes_max, std::int64_t& position,
                std::vector<ConsumerRecord>& out);

 private:
  Result<> unpack(const TopicPartition& partition, std::size_t batch_bytes_max,
                  std::int64_t position);
  Result<bool> is_for_the_user(const protocol::BatchView& batch);

  /// The batches in descending offset order, so the next batch is at the back.
  std::vector<protocol::BatchView> batches_;
  std::vector<ConsumerRecord> unpacked_;  // The records of the last unpacked batch.
  std::size_t next_ = 0;                  // The index of the next record in unpacked_.
  std::int64_t unpacked_end_ = -1;        // The offset after the last unpacked batch.
  std::int32_t last_epoch_ = -1;          // The leader epoch of the last unpacked batch.
  /// The aborted transactions in descending order of first offset. Each is removed from the back
  /// when reading reaches it.
  std::vector<Aborted> aborted_;
  std::set<std::int64_t> aborting_producers_;
};

}  // namespace faultline::client
