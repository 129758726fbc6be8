// RefusedBatches: the batches of idempotent producers that a broker has refused, and that their
// clients will send again.
//
// A client has up to five batches of a partition in flight. If the first batch is refused for a
// reason that ends at once, the next batch arrives after a gap in the sequence. The producer state
// alone would store that batch if the producer is new (KAFKA-15591), and otherwise respond with
// OUT_OF_ORDER_SEQUENCE_NUMBER. After that error librdkafka aborts its transaction, or raises its
// epoch in all partitions, which duplicates batches whose outcome it does not know. So such a batch
// is *deferred*: it gets an error that every client retries.
//
// A client may have abandoned the refused batch. Clients begin each round of retries with their
// oldest batch. So when the oldest deferred batch keeps arriving for `abandoned_after`, and no
// earlier batch arrives, the producer state decides about it.
//
// The table belongs to the broker and has topics by name, because a batch can be refused before its
// partition exists here. docs/internals/decisions/0024-full-disks.md has the alternatives.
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
  /// Replaces abandoned_after if the refusal is only presumed. Usually there was no refusal: the
  /// topic was recreated, or the state has expired.
  static constexpr Duration presumed_for = 200ms;
  /// Above this limit, the stream whose last refusal is the oldest is forgotten. An entry matters
  /// only for about one round trip.
  static constexpr std::size_t streams_max = 10'000;

  /// Records that the batch got a retriable error, or that its append was taken back.
  void refused(const ProducerStream& stream, SequenceRange batch);
  /// The batches before `first_sequence` may have been refused by another broker. Does nothing if a
  /// refusal is known.
  void presume_refused(const ProducerStream& stream, std::int32_t first_sequence);
  /// The log has the stream up to `last_sequence`.
  void stored(const ProducerStream& stream, std::int32_t last_sequence);
  /// The refusals under the name `from` were of the partition that is now known as `to`.
  void rename(const ProducerStream& from, const ProducerStream& to);

  /// Whether a batch has to wait for an earlier one. Ask only about a batch that does not continue
  /// what the log has.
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
  /// streams in the order of their last refusal
  std::map<std::uint64_t, Streams::iterator> by_turn_;
  std::uint64_t last_turn_ = 0;
};

}  // namespace faultline::replication
