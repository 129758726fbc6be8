// Record batches, version 2: the unit that is produced, stored, replicated and fetched.
// docs/internals/formats/record-batch.md has the layout.
//
// A batch is not rebuilt on its way through the broker, unless its topic asks for another codec.
// BatchView reads the header in place. The leader writes base offset and leader epoch into the
// received bytes, outside the checksum. Only a topic with append timestamps needs a new checksum.
// The broker reads the records only to check them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "base/endian.h"
#include "base/result.h"
#include "base/slice.h"
#include "broker/protocol/compression.h"

namespace faultline::protocol {

/// Base offset and length: enough to know how long a batch is.
inline constexpr std::size_t batch_prefix_bytes = 12;
/// The size of all fields before the records.
inline constexpr std::size_t batch_header_bytes = 61;

inline constexpr std::int64_t no_timestamp = -1;
inline constexpr std::int64_t no_producer_id = -1;

// Only compaction sets these attribute bits. `purged_bit` is a Faultline extension, which Kafka's
// clients ignore.
inline constexpr unsigned delete_horizon_bit = 1 << 6;
inline constexpr unsigned purged_bit = 1 << 14;

/// Returns `a` + `b` with wraparound. Offsets and timestamps are untrusted input, and an invalid
/// value must not cause undefined behaviour.
constexpr std::int64_t wrapping_sum(std::int64_t a, std::int64_t b) {
  return static_cast<std::int64_t>(static_cast<std::uint64_t>(a) + static_cast<std::uint64_t>(b));
}

enum class TimestampType : std::uint8_t { create_time, log_append_time };

/// A view of one whole batch, which shares ownership of the batch's bytes.
class BatchView {
 public:
  /// Parses the batch at the front of `bytes`. More bytes may follow the batch.
  ///
  /// Checks only that the batch is complete and has version 2. The checksum and the records are not
  /// verified.
  /// Errors: truncated (`bytes` ends inside the batch); malformed (the length is impossible);
  /// unsupported (the magic byte gives another version).
  static Result<BatchView> parse(const Slice& bytes);

  /// Returns the size including the header.
  std::size_t size() const { return bytes_.size(); }
  const Slice& bytes() const { return bytes_; }
  /// The records as they are stored, compressed or not.
  Slice records() const { return bytes_.from(batch_header_bytes); }

  std::int64_t base_offset() const { return at<std::int64_t>(0); }
  std::int32_t partition_leader_epoch() const { return at<std::int32_t>(12); }
  std::uint32_t crc() const { return at<std::uint32_t>(17); }
  std::uint16_t attributes() const { return at<std::uint16_t>(21); }
  std::int32_t last_offset_delta() const { return at<std::int32_t>(23); }
  /// Returns the timestamp of the first record, or the delete horizon if has_delete_horizon().
  std::int64_t base_timestamp() const { return at<std::int64_t>(27); }
  std::int64_t max_timestamp() const { return at<std::int64_t>(35); }
  std::int64_t producer_id() const { return at<std::int64_t>(43); }
  std::int16_t producer_epoch() const { return at<std::int16_t>(51); }
  std::int32_t base_sequence() const { return at<std::int32_t>(53); }
  std::int32_t count() const { return at<std::int32_t>(57); }

  std::int64_t last_offset() const { return wrapping_sum(base_offset(), last_offset_delta()); }
  std::int64_t next_offset() const { return wrapping_sum(last_offset(), 1); }
  /// Returns the sequence number of the last record. Sequence numbers wrap after INT32_MAX.
  /// Requires: has_producer_id().
  std::int32_t last_sequence() const;

  Codec codec() const { return static_cast<Codec>(attributes() & 7); }
  TimestampType timestamp_type() const {
    return (attributes() & 8) != 0 ? TimestampType::log_append_time : TimestampType::create_time;
  }
  bool is_transactional() const { return (attributes() & 16) != 0; }
  bool is_control() const { return (attributes() & 32) != 0; }
  bool has_delete_horizon() const { return (attributes() & delete_horizon_bit) != 0; }
  /// Whether compaction has removed a tombstone or a marker from the batch's offsets.
  bool is_purged() const { return (attributes() & purged_bit) != 0; }
  bool has_producer_id() const { return producer_id() != no_producer_id; }

  /// Whether the checksum over everything from the attributes on is right.
  bool crc_matches() const { return crc() == computed_crc(); }

  /// Returns a copy of this batch with its records replaced by `stored`, which must already be
  /// compressed with `stored_as`.
  BatchView with_records(Codec stored_as, Bytes stored) const;
  /// Returns a header for the same records, with the given attribute bits cleared.
  Slice header_without(unsigned attribute_bits) const;

  // The leader sets these fields before it appends the batch. Requires: no other code reads these
  // bytes yet.

  /// Assigns offset and epoch; both lie outside the checksum.
  void stamp(std::int64_t base_offset, std::int32_t leader_epoch) const;
  /// Sets the timestamp type and the maximum timestamp, and updates the checksum if either changed.
  /// With log_append_time, `max_timestamp` becomes the timestamp of every record.
  void set_timestamps(TimestampType type, std::int64_t max_timestamp) const;

 private:
  explicit BatchView(Slice bytes) : bytes_(std::move(bytes)) {}

  template <class T>
  T at(std::size_t offset) const {
    return load_be<T>(bytes_.data() + offset);
  }
  std::uint32_t computed_crc() const;

  Slice bytes_;
};

/// Returns the size that the first batch in `bytes` claims to have, including its header.
///
/// Errors: truncated (`bytes` is shorter than batch_prefix_bytes); malformed (the length is too
/// small for a batch).
Result<std::size_t> claimed_batch_size(Bytes bytes);

/// Iterates over consecutive batches, as in a segment, a fetch response or a produce request.
class BatchIterator {
 public:
  explicit BatchIterator(Slice bytes) : rest_(std::move(bytes)) {}

  /// Returns the next whole batch. Returns nothing at the end, or if the last batch is cut off, as
  /// happens in fetch responses.
  ///
  /// Errors: as BatchView::parse, except for truncated.
  Result<std::optional<BatchView>> next();

  /// Returns the unread bytes. After the iteration has ended, they are either empty or a truncated
  /// batch.
  const Slice& rest() const { return rest_; }

 private:
  Slice rest_;
};

}  // namespace faultline::protocol
