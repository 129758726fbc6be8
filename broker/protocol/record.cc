#include "broker/protocol/record.h"

#include <string>

#include "codec/varint.h"

namespace faultline::protocol {
namespace {

/// Reads the varints and byte strings of one record. Do not use it after a call that has returned
/// false.
class Cursor {
 public:
  explicit Cursor(Bytes bytes) : at_(bytes.data()), end_(bytes.data() + bytes.size()) {}

  bool integer(std::int64_t& value) {
    const std::uint8_t* next = codec::read_varint(at_, end_, value);
    if (next == nullptr) [[unlikely]]
      return false;
    at_ = next;
    return true;
  }
  bool small_integer(std::int32_t& value) {
    std::int64_t wide = 0;
    if (!integer(wide)) return false;
    value = static_cast<std::int32_t>(wide);
    return value == wide;
  }
  bool take(std::int64_t count, Bytes& bytes) {
    if (count < 0 || count > end_ - at_) [[unlikely]]
      return false;
    bytes = Bytes(at_, static_cast<std::size_t>(count));
    at_ += count;
    return true;
  }
  /// Reads a length and then that many bytes. A length of -1 means null.
  bool nullable(std::optional<Bytes>& value) {
    std::int64_t length = 0;
    if (!integer(length)) return false;
    if (length == -1) {
      value.reset();
      return true;
    }
    return take(length, value.emplace());
  }
  bool skip_byte() {
    if (at_ == end_) return false;
    ++at_;
    return true;
  }
  Bytes rest() const { return Bytes(at_, static_cast<std::size_t>(end_ - at_)); }

 private:
  const std::uint8_t* at_;
  const std::uint8_t* end_;
};

constexpr std::size_t header_bytes_min = 2;  // The smallest header has an empty key and no value.

Error malformed(std::int32_t record) {
  return Error(Errc::malformed, "record " + std::to_string(record));
}

}  // namespace

bool read_raw_record(Bytes& bytes, RawRecord& record) {
  Cursor outer(bytes);
  std::int64_t length = 0;
  Bytes body;
  if (!outer.integer(length)) return false;
  if (!outer.take(length, body)) return false;
  bytes = outer.rest();

  Cursor cursor(body);
  const bool whole = cursor.skip_byte() &&  // No record attributes are defined.
                     cursor.integer(record.timestamp_delta) &&
                     cursor.small_integer(record.offset_delta) && cursor.nullable(record.key) &&
                     cursor.nullable(record.value) && cursor.small_integer(record.header_count);
  if (!whole || record.header_count < 0) return false;

  record.headers = cursor.rest();
  // The remaining bytes must have room for the declared headers, and must be empty if there are
  // none.
  return static_cast<std::size_t>(record.header_count) <=
             record.headers.size() / header_bytes_min &&
         (record.header_count > 0 || record.headers.empty());
}

bool read_raw_header(Bytes& bytes, RawHeader& header) {
  Cursor cursor(bytes);
  std::int64_t length = 0;
  if (!cursor.integer(length)) return false;
  if (!cursor.take(length, header.key)) return false;
  if (!cursor.nullable(header.value)) return false;
  bytes = cursor.rest();
  return true;
}

Result<RecordIterator> RecordIterator::open(const BatchView& batch,
                                            std::size_t decompressed_bytes_max, Pause pause) {
  if (batch.codec() == Codec::none) return RecordIterator(batch, batch.records());
  return RecordIterator(
      batch, TRY(decompress(batch.codec(), batch.records(), decompressed_bytes_max, pause)));
}

Result<bool> RecordIterator::next(RawRecord& record) {
  if (returned_ >= batch_.count()) {
    if (!rest_.empty()) return Error(Errc::malformed, "batch: bytes after the last record");
    return false;
  }
  if (!read_raw_record(rest_, record)) return malformed(returned_);
  ++returned_;
  return true;
}

std::int64_t RecordIterator::offset_of(const RawRecord& record) const {
  return wrapping_sum(batch_.base_offset(), record.offset_delta);
}

std::int64_t RecordIterator::timestamp_of(const RawRecord& record) const {
  if (batch_.timestamp_type() == TimestampType::log_append_time) return batch_.max_timestamp();
  return wrapping_sum(batch_.base_timestamp(), record.timestamp_delta);
}

Result<bool> RecordIterator::next(Record& record) {
  RawRecord raw;
  if (!TRY(next(raw))) return false;
  record.offset = offset_of(raw);
  record.timestamp = timestamp_of(raw);
  record.key = share(raw.key);
  record.value = share(raw.value);

  record.headers.clear();
  record.headers.reserve(static_cast<std::size_t>(raw.header_count));
  for (std::int32_t i = 0; i < raw.header_count; ++i) {
    RawHeader header;
    if (!read_raw_header(raw.headers, header)) return malformed(returned_ - 1);
    record.headers.push_back({std::string(as_text(header.key)), share(header.value)});
  }
  if (!raw.headers.empty()) return malformed(returned_ - 1);
  return true;
}

Result<std::vector<Record>> read_records(const BatchView& batch,
                                         std::size_t decompressed_bytes_max) {
  RecordIterator records = TRY(RecordIterator::open(batch, decompressed_bytes_max));
  std::vector<Record> result;
  for (Record record; TRY(records.next(record));) result.push_back(std::move(record));
  return result;
}

}  // namespace faultline::protocol
