// RefusedBatches: the batches of idempotent producers that a broker has refused, and that their
// clients will send again.
//
// A client has up to five batches in flight per partition. If the first batch is refused with a
// short-lived error, the next batch arrives with a gap in its sequence numbers. `ProducerStates`
// alone would accept that batch from a new producer (KAFKA-15591), and would otherwise return
// OUT_OF_ORDER_SEQUENCE_NUMBER. On that error librdkafka aborts its transaction or raises its epoch
// in all partitions. Raising the epoch duplicates the batches whose outcome is unknown. The broker
// therefore *defers* such a batch: it returns an error that every client retries.
//
// A client may have abandoned the refused batch. Clients begin each round of retries with their
// oldest batch. So if the oldest deferred batch keeps arriving for `abandoned_after`, and no
// earlier batch arrives, the broker stops deferring and applies the normal sequence checks.
//
// The table is broker-wide and identifies topics by name, because a batch can be refused before its
// partition exists on this broker. docs/internals/design/log.md#full-disks discusses the
// alternatives.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "base/time.h"
#include "base/topic_partition.h"
#include "broker/replica/replication/transaction_index.h"

namespace faultline::replication {

/// Identifies the batches of one producer epoch in one partition. Their sequence numbers are
/// consecutive.
struct ProducerStream {
  TopicPartition partition;
  ProducerId producer_id = -1;
  std::int16_t epoch = -1;

  auto operator<=>(const ProducerStream&) const = default;
};

/// Both ends are inclusive.
struct SequenceRange {
  std::int32_t first = 0;
  std::int32_t last = 0;
};

class RefusedBatches {
 public:
  static constexpr Duration abandoned_after = 2s;
  /// The shorter timeout that applies after presume_refused(). Usually such a gap has another
  /// cause: the topic was recreated, or the producer state has expired.
  static constexpr Duration presumed_for = 200ms;
  /// Above this limit, the least recently refused stream is evicted. An entry matters only for
  /// about one round trip.
  static constexpr std::size_t streams_max = 10'000;

  /// Records that the batch got a retriable error, or that its append was taken back.
  void refused(const ProducerStream& stream, SequenceRange batch);
  /// Records that another broker may have refused the batches before `first_sequence`. Does nothing
  /// if the stream already has an entry.
  void presume_refused(const ProducerStream& stream, std::int32_t first_sequence);
  /// Records that the log contains the stream's batches up to `last_sequence`.
  void stored(const ProducerStream& stream, std::int32_t last_sequence);
  /// Moves the refusals of `from` to `to`, which is the same stream under the partition's new name.
  void rename(const ProducerStream& from, const ProducerStream& to);

  /// Returns whether a batch must wait for an earlier, refused batch. Call this only if the batch
  /// does not continue the producer's sequence in the log.
  bool defers(const ProducerStream& stream, std::int32_t first_sequence, Time now);

  bool contains(const ProducerStream& stream) const { return streams_.contains(stream); }
  bool empty() const { return streams_.empty(); }

 private:
  struct Deferred {
    std::int32_t sequence = 0;
    Time first_seen{};
    Time last_seen{};
  };
  struct Entry {
    SequenceRange missing;
    std::optional<Deferred> oldest_deferred{};
    bool is_presumed = false;
    std::uint64_t turn = 0;
  };
  using Streams = std::map<ProducerStream, Entry>;

  void forget(Streams::iterator stream);

  Streams streams_;
  /// The streams, ordered by their last refusal.
  std::map<std::uint64_t, Streams::iterator> by_turn_;
  std::uint64_t last_turn_ = 0;
};

}  // namespace faultline::replication
