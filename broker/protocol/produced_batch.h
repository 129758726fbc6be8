// Checks a producer's batch before the broker appends it. Followers do not repeat these checks on
// batches that their leader has accepted.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "base/result.h"
#include "base/slice.h"
#include "broker/protocol/error_code.h"
#include "broker/protocol/outcome.h"
#include "broker/protocol/record.h"
#include "broker/protocol/record_batch.h"

namespace faultline::protocol {

/// At most this many bad records of a batch are reported.
inline constexpr std::size_t bad_records_max = 10'000;

struct ProduceRules {
  /// The size limit of the batch as stored (max.message.bytes).
  std::size_t batch_bytes_max = 1048588;
  /// The codec for stored batches (compression.type). Without a value, the producer's codec is
  /// kept.
  std::optional<Codec> stored_as = std::nullopt;
  std::size_t compressed_record_bytes_max = SIZE_MAX;  // max.decompressed.message.bytes
  bool keys_required = false;                          // A compacted topic requires keys.
  /// This limit applies to each record that has a timestamp.
  std::int64_t timestamp_min = INT64_MIN;
  std::int64_t timestamp_max = INT64_MAX;
  bool zstd_allowed = true;  // Produce allows zstd from version 7.
  std::size_t decompressed_bytes_max = decompressed_bytes_max_default;

  bool operator==(const ProduceRules&) const = default;
};

struct ProducedBatch {
  BatchView batch;  // The batch in the form in which it will be stored.
  /// This value is computed from the records, because the header's value may be wrong.
  std::int64_t max_timestamp;
  /// Set if records lack a required key or have a timestamp out of bounds. The caller must still
  /// give a duplicate the same response as the original, because the clock and the settings may
  /// have changed in between.
  std::optional<ApiError> rejection;
};

/// Validates one partition's `records` in a produce request. They must be exactly one complete
/// version 2 batch that has a valid checksum, is not a control batch, and satisfies `rules`. A
/// batch with a producer id needs a sequence number. The record count must match the header, and
/// the offset deltas must be 0, 1, 2, and so on. As in Kafka, trailing bytes are dropped unless
/// they form another batch.
///
/// Errors (see produce_error_code()): malformed (not a batch that a client may send); corrupt
/// (wrong checksum); too_large (as received or recompressed); resource_exhausted (it needs more
/// than `decompressed_bytes_max`); unsupported (the compression codec).
Result<ProducedBatch> check_produced(const Slice& records, const ProduceRules& rules);

/// Returns the error code for a client whose batch was refused with `code`.
ErrorCode produce_error_code(Errc code);

}  // namespace faultline::protocol
