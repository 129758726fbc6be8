// ProducerStates: the state that one partition keeps for its idempotent producers (KIP-98,
// KIP-360).
//
// A producer numbers its records per partition, and resends each batch until it gets a response.
// The partition remembers each producer's last five batches. So a repeated batch gets the original
// response instead of being appended twice, and a batch after a gap is refused.
//
// - A batch with the epoch and sequence range of a remembered batch is a duplicate. The response
//   has the original batch's offsets.
// - An epoch below the producer's epoch gets INVALID_PRODUCER_EPOCH. The batch comes from a zombie
//   or was abandoned long ago.
// - A new epoch, or an epoch that has only a marker so far, starts at sequence 0.
// - Within an epoch, a batch continues after the last sequence, which wraps after INT32_MAX.
// - An unknown producer is accepted at any sequence, because its state may have expired together
//   with its batches.
// - A non-transactional batch during an open transaction gets INVALID_TXN_STATE.
//
// A batch that follows a refused batch is deferred before these rules apply (refused_batches.h).
//
// The state is a function of the log: it changes with each append, is undone when the append is
// taken back, and can be rebuilt from the batches. Followers do not check again what the leader has
// accepted.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <span>
#include <variant>
#include <vector>

#include "base/time.h"
#include "broker/replica/replication/transaction_index.h"

namespace faultline::replication {

/// How many batches of a producer are remembered: as many as a client may have in flight.
inline constexpr std::size_t remembered_batches = 5;

/// Identifies the coordinator that sent a marker, and the commit or abort decision in its log. A
/// field is -1 if it is unknown.
struct MarkerSource {
  std::int32_t coordinator_epoch = -1;
  std::int64_t decision_offset = -1;

  bool operator==(const MarkerSource&) const = default;
};

/// The producer information in a batch's header.
struct ProducerBatch {
  ProducerId producer_id = -1;
  std::int16_t epoch = -1;
  std::int32_t first_sequence = -1;  // The sequence is -1 in batches that brokers write.
  std::int32_t last_sequence = -1;
  std::int64_t base_offset = 0;
  std::int64_t last_offset = 0;
  std::int64_t timestamp_ms = -1;
  bool transactional = false;
  /// Whether this is a control batch, which ends a transaction and has no sequence.
  bool marker = false;
  bool aborts = false;    // Whether the marker aborts its transaction.
  MarkerSource source{};  // This field applies only to markers.
};

struct RememberedBatch {
  std::int32_t first_sequence = 0;
  std::int32_t last_sequence = 0;
  std::int64_t base_offset = 0;
  std::int64_t last_offset = 0;
  /// The stored timestamp, which is the append time if the topic uses append times.
  std::int64_t timestamp_ms = -1;

  bool operator==(const RememberedBatch&) const = default;
};

class ProducerEntry {
 public:
  std::int16_t epoch = -1;
  std::int64_t last_offset = -1;  // The end of the producer's newest batch or marker.
  std::optional<std::int64_t> transaction_start;  // The first offset of the open transaction.
  MarkerSource last_marker;
  /// The timestamp of the producer's newest batch without a sequence.
  std::int64_t unnumbered_ms = -1;

  /// Returns the remembered batches, oldest first.
  std::span<const RememberedBatch> batches() const { return std::span(batches_).first(count_); }
  void remember(const RememberedBatch& batch);
  void forget_batches() { count_ = 0; }

  bool operator==(const ProducerEntry& other) const;

 private:
  std::array<RememberedBatch, remembered_batches> batches_;
  std::size_t count_ = 0;
};

struct AcceptBatch {};
struct DuplicateBatch {
  RememberedBatch original;
};
enum class ProducerError : std::uint8_t {
  invalid_producer_epoch,
  out_of_order_sequence,
  transaction_open
};
using ProducerVerdict = std::variant<AcceptBatch, DuplicateBatch, ProducerError>;

using ProducerEntries = std::map<ProducerId, ProducerEntry>;

class ProducerStates {
 public:
  /// Whether to accept a client's batch, before it is appended. Changes nothing.
  ProducerVerdict check(const ProducerBatch& batch) const;

  /// Records a batch that was appended by a client or by replication, or was found in the log.
  /// Requires: batch.producer_id >= 0.
  void appended(const ProducerBatch& batch, Time now);

  /// Discards the undo records below `offset`, which becomes the settled offset. Only a truncation
  /// can remove earlier appends after that.
  void settle(std::int64_t offset);

  /// Returns the batches with sequence numbers that take_back(end) would undo, newest first.
  /// Requires: `end` is at or above the settled offset.
  std::vector<ProducerBatch> numbered_from(std::int64_t end) const;

  /// Undoes the appends at or after `end`, because they were rolled back or truncated.
  /// Returns: the producers whose earlier state is no longer known and must be read back from the
  /// log. The list is empty if `end` is at or above the settled offset.
  std::vector<ProducerId> take_back(std::int64_t end);

  /// Forgets producers that have been idle for `age`, except those with an unstable transaction.
  /// The age is measured on the monotonic clock, from the last append or from when the state was
  /// loaded.
  void expire(Time now, Duration age);

  const ProducerEntries& entries() const { return entries_; }
  /// Returns nullptr for an unknown producer.
  const ProducerEntry* find(ProducerId id) const;
  const TransactionIndex& transactions() const { return transactions_; }
  TransactionIndex& transactions() { return transactions_; }
  /// Returns the entries as they were when the log ended at `offset`. Requires: `offset` is at or
  /// above the settled offset.
  ProducerEntries entries_at(std::int64_t offset) const;
  void restore(ProducerEntries entries, Time now, std::span<const EndedTransaction> ended = {});
  /// Restores a producer whose state was read from the log.
  void put(ProducerId id, const ProducerEntry& entry, Time now);

 private:
  struct Undo {
    /// The batch's last offset. Its first offset would not work here, because a log can start
    /// inside a batch and can be truncated to its start.
    std::int64_t last_offset;
    ProducerId producer_id;
    std::optional<ProducerEntry> before;
    std::int16_t epoch;
    std::int32_t first_sequence;
    std::int32_t last_sequence;
  };

  void index_open_transactions();

  ProducerEntries entries_;
  TransactionIndex transactions_;
  std::map<ProducerId, Time> last_seen_;  // This map has the same keys as entries_.
  std::deque<Undo> undo_;                 // The undo records, in offset order.
};

}  // namespace faultline::replication
