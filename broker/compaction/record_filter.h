// RecordFilter: decides what one pass of compaction keeps of each batch. It reads the log twice
// from the start: first with note(), then with apply().
//
// - A record is removed if a later committed record has the same key, if its transaction was
//   aborted, or if it has no key.
// - A tombstone gets a delete horizon in the pass that removes the older records of its key. A
//   later pass purges the tombstone once the horizon has passed. So a consumer that has read an
//   older record has time to read the tombstone too.
// - A marker is treated like a tombstone once a pass has removed all batches of its transaction.
// - A producer that the log remembers keeps its last marker and its last five batches, which may be
//   empty. A replica that copies the log must reach the same producer state.
// - The last batch below the last stable offset always keeps its last record. Many clients advance
//   their position only when they receive a record, and would otherwise never reach the end of the
//   log. If the last record is a marker, the record before it is kept too.
//
// Sources: Kafka's documentation on log compaction; KIP-98 for producers and markers; KIP-534 for
// the delete horizon.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>

#include "broker/compaction/key_map.h"
#include "broker/compaction/thinned_batch.h"
#include "broker/replica/replication/producer_state.h"

namespace faultline::compaction {

struct RecordFilterConfig {
  std::int64_t clean_end = 0;           // Earlier passes have mapped the keys below this offset.
  std::int64_t stable_end = INT64_MAX;  // The last stable offset when the pass began.
  std::int64_t delete_retention_ms = 0;
  KeyMapConfig map{};
  /// If set, it is called for each record that is removed because of its key. `newest` is the last
  /// offset of that key. For a purged tombstone, that is the record's own offset.
  std::function<void(std::int64_t offset, std::int64_t newest)> on_removed{};
};

/// The inputs that may change during a pass.
struct Moment {
  std::int64_t now_ms = 0;  // The Unix time.
  bool may_purge = true;
};

/// A batch, with what the log knows about it.
struct InputBatch {
  BatchView batch;
  bool is_aborted = false;
};

/// Requires: the batch lies below the log's last stable offset.
InputBatch look_up(const BatchView& batch, const replication::TransactionIndex& transactions);

/// Refers to no state of the log, so that a job can use it.
class RecordFilter {
 public:
  /// `producers` are the log's producer states.
  RecordFilter(const RecordFilterConfig& config, const replication::ProducerStates& producers);

  /// Adds the batch's keys to the map. Returns false if the map is full.
  /// Errors: as RecordIterator.
  Result<bool> note(const InputBatch& found);
  /// Returns the offset below which keys are mapped, which is the next pass's clean end. It may lie
  /// inside a batch.
  std::int64_t mapped_end() const { return mapped_end_; }
  const KeyMap& keys() const { return keys_; }

  /// Returns the batch's replacement: the batch itself, a thinned batch or a filler. Errors: as
  /// RecordIterator and compress().
  Result<BatchView> apply(const InputBatch& found, const Moment& moment);
  /// Returns the latest delete horizon of the mapped batches that were kept, ignoring the log's
  /// last batch; -1 if no batch has a horizon.
  std::int64_t last_horizon_ms() const { return last_horizon_ms_; }
  /// Returns the number of tombstones and markers purged so far.
  std::int64_t purged_count() const { return purged_count_; }
  /// Returns the size, after decompression, of the records that note() and apply() have read.
  std::uint64_t plain_bytes_read() const { return plain_bytes_read_; }

 private:
  /// The base offsets of a producer's last batches. Unused entries are -1.
  struct LastBatches {
    // The oldest batch comes first.
    std::array<std::int64_t, replication::remembered_batches> data{-1, -1, -1, -1, -1};
    std::int64_t marker = -1;
  };

  void note_producer(const BatchView& batch);
  bool holds_producer_state(const BatchView& batch) const;
  bool is_last(const BatchView& batch) const;
  Result<protocol::RecordIterator> records_of(const BatchView& batch);
  std::optional<std::int64_t> own_horizon(const BatchView& batch) const;
  bool is_purge_due(const BatchView& batch, const Moment& moment) const;
  std::int64_t keep_until(const BatchView& batch, const Moment& moment);
  BatchView without_records(const BatchView& batch, bool purged) const;
  Result<BatchView> filter_marker(const BatchView& batch, const Moment& moment);
  Result<BatchView> filter_records(const BatchView& batch, const Moment& moment);

  // These members never change.
  const RecordFilterConfig config_;
  // note() fills these members.
  KeyMap keys_;
  std::map<replication::ProducerId, LastBatches> live_;
  std::int64_t mapped_end_;
  // apply() changes these members.
  /// The producers whose current transaction has a batch that was kept.
  std::set<replication::ProducerId> needs_marker_;
  std::int64_t last_horizon_ms_ = -1;
  std::int64_t purged_count_ = 0;
  // Both change this member.
  std::uint64_t plain_bytes_read_ = 0;
};

}  // namespace faultline::compaction
