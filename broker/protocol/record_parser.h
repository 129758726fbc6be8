// Parses the fields of records and of their headers.
//
// The template argument is the longest encoding of a length, a count or an offset delta. Kafka's
// Java client reads at most five bytes for each, so a producer's batch gets that limit. A stored
// batch may have longer ones.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "broker/protocol/record.h"
#include "codec/varint.h"

namespace faultline::protocol {

inline constexpr std::size_t java_varint_bytes_max = 5;

/// Reads the varints and byte strings of one record. Do not use it after a call that has returned
/// false.
template <std::size_t count_bytes_max>
class RecordCursor {
 public:
  explicit RecordCursor(Bytes bytes) : at_(bytes.data()), end_(bytes.data() + bytes.size()) {}

  bool integer(std::int64_t& value) {
    const std::uint8_t* next = codec::read_varint(at_, end_, value);
    if (next == nullptr) [[unlikely]]
      return false;
    at_ = next;
    return true;
  }
  bool count(std::int64_t& value) {
    const std::uint8_t* const begin = at_;
    return integer(value) && static_cast<std::size_t>(at_ - begin) <= count_bytes_max;
  }
  bool small_count(std::int32_t& value) {
    std::int64_t wide = 0;
    if (!count(wide)) return false;
    value = static_cast<std::int32_t>(wide);
    return value == wide;
  }
  bool take(std::int64_t size, Bytes& bytes) {
    if (size < 0 || size > end_ - at_) [[unlikely]]
      return false;
    bytes = Bytes(at_, static_cast<std::size_t>(size));
    at_ += size;
    return true;
  }
  /// Reads a length and then that many bytes.
  bool sized(Bytes& bytes) {
    std::int64_t length = 0;
    return count(length) && take(length, bytes);
  }
  /// Like sized(), but a length of -1 means null.
  bool nullable(std::optional<Bytes>& value) {
    std::int64_t length = 0;
    if (!count(length)) return false;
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

/// Behaves like read_raw_record().
template <std::size_t count_bytes_max>
bool parse_record(Bytes& bytes, RawRecord& record) {
  RecordCursor<count_bytes_max> outer(bytes);
  Bytes body;
  if (!outer.sized(body)) return false;
  bytes = outer.rest();

  RecordCursor<count_bytes_max> cursor(body);
  const bool whole = cursor.skip_byte() &&  // No record attributes are defined.
                     cursor.integer(record.timestamp_delta) &&
                     cursor.small_count(record.offset_delta) && cursor.nullable(record.key) &&
                     cursor.nullable(record.value) && cursor.small_count(record.header_count);
  if (!whole || record.header_count < 0) return false;

  record.headers = cursor.rest();
  // The remaining bytes must have room for the declared headers, and must be empty if there are
  // none. The smallest header has an empty key and no value.
  constexpr std::size_t header_bytes_min = 2;
  return static_cast<std::size_t>(record.header_count) <=
             record.headers.size() / header_bytes_min &&
         (record.header_count > 0 || record.headers.empty());
}

/// Behaves like read_raw_header().
template <std::size_t count_bytes_max>
bool parse_record_header(Bytes& bytes, RawHeader& header) {
  RecordCursor<count_bytes_max> cursor(bytes);
  if (!cursor.sized(header.key) || !cursor.nullable(header.value)) return false;
  bytes = cursor.rest();
  return true;
}

}  // namespace faultline::protocol
