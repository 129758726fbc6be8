// Reader parses a frame from front to back.
//
// The bytes are untrusted. Each read checks the remaining size, and the reader keeps its first
// failure. Reads return false instead of a Result, because a message takes hundreds of reads, and
// these are on the produce path. A single Error is built at the end. It names the path of the
// invalid field ("topic_data.partition_data.records"), which is collected only while a failure
// unwinds.
//
// Memory is bounded too. An array's count must fit the remaining bytes. All arrays and tagged
// fields of a message may have at most `max_array_elements` elements in total. A decoded element
// can be fifty times as large as its encoding, so without this limit a 100 MiB frame of empty
// strings would take gigabytes. Callers can lift the limit for data that this program wrote. They
// can also limit the total size of strings, which are copied.
//
// A reader is strict, unless it is told that the bytes come from a Kafka client. Kafka clients are
// tested only against Kafka's decoder, and some depend on its leniency.
#pragma once

#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/endian.h"
#include "base/result.h"
#include "base/slice.h"

namespace faultline::codec {

inline constexpr std::size_t max_array_elements = 1u << 20;

class Reader {
 public:
  explicit Reader(Slice bytes, std::size_t elements_max = max_array_elements,
                  std::size_t text_bytes_max = SIZE_MAX)
      : bytes_(std::move(bytes)),
        at_(bytes_.data()),
        end_(at_ + bytes_.size()),
        elements_left_(elements_max),
        text_bytes_left_(text_bytes_max) {}
  Reader(const Reader&) = delete;
  Reader& operator=(const Reader&) = delete;

  /// From now on the reader accepts what Kafka's decoder accepts: bytes after a message, any
  /// negative length for null, bits beyond the 32nd in a varint, and a wrong size for a known
  /// tagged field.
  void be_lenient() { lenient_ = true; }
  bool lenient() const { return lenient_; }

  std::size_t remaining() const { return static_cast<std::size_t>(end_ - at_); }
  std::size_t elements_left() const { return elements_left_; }
  std::size_t text_bytes_left() const { return text_bytes_left_; }

  template <std::integral T>
  bool integer(T& value) {
    if (remaining() < sizeof(T)) [[unlikely]]
      return fail(Errc::truncated);
    value = load_be<T>(at_);
    at_ += sizeof(T);
    return true;
  }

  /// Reads an unsigned LEB128 number of at most 32 bits (5 bytes). A strict reader rejects a fifth
  /// byte above 0x0f.
  bool uvarint(std::uint32_t& value) {
    if (at_ != end_ && *at_ < 0x80) [[likely]] {
      value = *at_++;
      return true;
    }
    return long_uvarint(value);
  }

  /// Reads the next `count` bytes as a view.
  bool view(std::size_t count, Bytes& value) {
    if (remaining() < count) [[unlikely]]
      return fail(Errc::truncated);
    value = Bytes(at_, count);
    at_ += count;
    return true;
  }

  /// Copies the next `count` bytes.
  bool text(std::size_t count, std::string& value);
  bool blob(std::size_t count, Blob& value);

  /// Reads the next `count` bytes as a slice of the frame.
  bool slice(std::size_t count, Slice& value) {
    if (remaining() < count) [[unlikely]]
      return fail(Errc::truncated);
    value = bytes_.part(static_cast<std::size_t>(at_ - bytes_.data()), count);
    at_ += count;
    return true;
  }

  bool skip(std::size_t count) {
    Bytes ignored;
    return view(count, ignored);
  }

  /// Skips a section of tagged fields that this program does not know: a count, then tag, size and
  /// bytes of each.
  bool skip_tagged_fields();

  /// Returns all remaining bytes.
  Slice rest() const {
    return bytes_.part(static_cast<std::size_t>(at_ - bytes_.data()), remaining());
  }

  /// Checks that `count` elements of at least `element_bytes_min` bytes fit the remaining input,
  /// and counts them against the message's limit.
  bool begin_array(std::size_t count, std::size_t element_bytes_min);

  /// A scope limits the input to the next `count` bytes until end_scope() is called. A lenient
  /// reader ignores scopes.
  struct Scope {
    const std::uint8_t* outer_end = nullptr;
  };
  bool begin_scope(std::size_t count, Scope& scope);
  /// Requires: all bytes of the scope have been read. Otherwise the reader fails.
  bool end_scope(Scope scope);

  /// Records a failure and returns false. Only the first failure is kept.
  bool fail(Errc code, std::string_view what = {});
  /// Prepends `field` to the path in the failure's error message.
  void failed_inside(std::string_view field);
  bool failed() const { return code_ != Errc::none; }

  /// Returns the first failure. Requires: failed().
  Error error() const;

 private:
  bool long_uvarint(std::uint32_t& value);
  bool view_to_copy(std::size_t count, Bytes& bytes);

  Slice bytes_;
  const std::uint8_t* at_;
  const std::uint8_t* end_;
  std::size_t elements_left_;
  std::size_t text_bytes_left_;
  bool lenient_ = false;
  Errc code_ = Errc::none;
  std::string what_;
  std::string path_;
};

}  // namespace faultline::codec
