// Encoder: builds a frame as a list of Slices.
//
// Small values go into one growing buffer. Large runs of records are spliced in as shared bytes, so
// that a fetch response never copies what the log has read. `finish` splits the buffer at the
// splices.
#pragma once

#include <concepts>
#include <cstdint>
#include <cstring>
#include <vector>

#include "base/endian.h"
#include "base/pause.h"
#include "base/slice.h"

namespace faultline::codec {

class Encoder {
 public:
  /// Shorter pieces are copied, because copying them costs less than an extra entry in a gathered
  /// write.
  static constexpr std::size_t splice_bytes_min = 512;

  explicit Encoder(std::size_t capacity_hint = 256) : buffer_(capacity_hint) {}

  template <std::integral T>
  void integer(T value) {
    store_be(extend(sizeof(T)), value);
  }

  void uvarint(std::uint32_t value) {
    while (value >= 0x80) {
      *extend(1) = static_cast<std::uint8_t>(value | 0x80);
      value >>= 7;
    }
    *extend(1) = static_cast<std::uint8_t>(value);
  }

  void bytes(Bytes value) {
    if (!value.empty()) std::memcpy(extend(value.size()), value.data(), value.size());
  }

  /// Appends `value`. A large value is shared instead of copied.
  void splice(const Slice& value);

  /// `pause` is called now and then between the elements of long arrays.
  void set_pause(Pause pause) { pause_ = pause; }
  void end_element() {
    constexpr std::size_t elements_per_slice = 256;
    if (++elements_ % elements_per_slice == 0) pause_();
  }

  /// Returns the number of bytes written so far, including spliced bytes.
  std::size_t size() const { return used_ + spliced_; }

  /// Returns the current position in the buffer, for patch() and insert_length().
  std::size_t mark() const { return used_; }

  /// Writes `value` over the four bytes at `mark`.
  void patch(std::size_t mark, std::int32_t value) { store_be(buffer_.data() + mark, value); }

  /// Prefixes the bytes written since `mark` with their length. Requires: nothing was spliced since
  /// `mark`.
  void insert_length(std::size_t mark);

  /// Returns the encoded bytes in order.
  std::vector<Slice> finish() &&;
  /// Like finish(), but returns one contiguous copy. Requires: nothing was spliced.
  Blob finish_blob() &&;

 private:
  std::uint8_t* extend(std::size_t count) {
    if (buffer_.size() - used_ < count) [[unlikely]]
      grow(count);
    std::uint8_t* at = buffer_.data() + used_;
    used_ += count;
    return at;
  }
  void grow(std::size_t count);

  struct Splice {
    std::size_t at;  // The position of the splice in the buffer.
    Slice bytes;
  };

  Buffer buffer_;
  std::size_t used_ = 0;
  std::size_t spliced_ = 0;
  std::vector<Splice> splices_;
  std::size_t elements_ = 0;
  Pause pause_ = no_pause;
};

/// The size of each frame's length prefix. The length does not include the prefix.
inline constexpr std::size_t frame_length_bytes = 4;

/// Writes the frame's length into its first `frame_length_bytes` bytes, and returns the frame.
/// Requires: the caller reserved those bytes first.
std::vector<Slice> finish_frame(Encoder encoder);

}  // namespace faultline::codec
