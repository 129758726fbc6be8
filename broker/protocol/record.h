// Reads the records of a batch one by one, for clients, checkers and timestamp lookups.
//
// Source: docs/internals/formats/record-batch.md.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/slice.h"
#include "broker/protocol/record_batch.h"

namespace faultline::protocol {

/// The default limit on the decompressed size of a batch. Producers limit a batch to about one
/// mebibyte before they compress it.
inline constexpr std::size_t decompressed_bytes_max_default = std::size_t{64} << 20;

/// The minimum size of a record: seven fields of one byte each.
inline constexpr std::size_t record_bytes_min = 7;

struct RecordHeader {
  std::string key;
  std::optional<Slice> value;
};

struct Record {
  std::int64_t offset = 0;
  std::int64_t timestamp = no_timestamp;
  std::optional<Slice> key;
  std::optional<Slice> value;
  std::vector<RecordHeader> headers;
};

/// A view of an encoded record in memory. Offsets and timestamps are relative to the batch.
struct RawRecord {
  std::int64_t timestamp_delta = 0;
  std::int32_t offset_delta = 0;
  std::optional<Bytes> key;
  std::optional<Bytes> value;
  std::int32_t header_count = 0;
  Bytes headers;  // The unparsed headers, which read_raw_header() reads one by one.
};

struct RawHeader {
  Bytes key;
  std::optional<Bytes> value;
};

/// Consumes a record from the front of `bytes`. Returns false if the record is incomplete or a
/// field extends past its end.
bool read_raw_record(Bytes& bytes, RawRecord& record);

/// Consumes a header from the front of `bytes`. Returns false if there is no valid header.
bool read_raw_header(Bytes& bytes, RawHeader& header);

class RecordIterator {
 public:
  /// Decompresses at once. The records share the batch's bytes, or the decompressed ones.
  ///
  /// Errors: as decompress().
  static Result<RecordIterator> open(
      const BatchView& batch, std::size_t decompressed_bytes_max = decompressed_bytes_max_default);

  /// Reads the next record into `record`, reusing its memory. Returns false at the end of the
  /// batch.
  ///
  /// Errors: malformed, which includes a wrong record count in the batch header. Do not call this
  /// again after an error.
  Result<bool> next(Record& record);
  /// Like next(Record&), but does not copy the record's bytes. It does not detect errors in
  /// headers.
  Result<bool> next(RawRecord& record);
  std::int64_t offset_of(const RawRecord& record) const;
  std::int64_t timestamp_of(const RawRecord& record) const;
  /// Returns the size of all records after decompression.
  std::size_t plain_bytes() const { return records_.size(); }

 private:
  RecordIterator(BatchView batch, Slice records)
      : batch_(std::move(batch)), records_(std::move(records)), rest_(records_.bytes()) {}

  std::optional<Slice> share(const std::optional<Bytes>& bytes) const {
    if (!bytes) return std::nullopt;
    return records_.part(static_cast<std::size_t>(bytes->data() - records_.data()), bytes->size());
  }

  BatchView batch_;
  Slice records_;
  Bytes rest_;
  std::int32_t returned_ = 0;
};

/// Returns all records of a batch. Errors: as RecordIterator.
Result<std::vector<Record>> read_records(
    const BatchView& batch, std::size_t decompressed_bytes_max = decompressed_bytes_max_default);

}  // namespace faultline::protocol
