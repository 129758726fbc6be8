// FrameReader: reads frames from a stream. Small frames are buffered, so that one read can fetch
// several frames. The rest of a large frame is read directly into the memory that its records will
// share.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>
#include <string>

#include "base/endian.h"
#include "base/result.h"
#include "base/slice.h"
#include "runtime/network.h"

namespace faultline {

class FrameReader {
 public:
  FrameReader(Stream& stream, std::size_t frame_bytes_max)
      : stream_(stream), frame_bytes_max_(frame_bytes_max) {}

  void set_limit(std::size_t frame_bytes_max) { frame_bytes_max_ = frame_bytes_max; }

  /// Returns the unchecked length of the next frame, without consuming its four bytes. Suspends.
  /// Errors: as next().
  Result<std::int32_t> peek_length(Time deadline = no_deadline) {
    while (held() < length_bytes) {
      const std::size_t count = TRY(fill(deadline));
      if (count == 0) {
        return held() == 0
                   ? Error(Errc::closed, "the peer closed the connection")
                   : Error(Errc::truncated, "the peer closed the connection inside a frame");
      }
    }
    return load_be<std::int32_t>(buffer_.data() + begin_);
  }

  /// Returns the next frame without its length prefix. Suspends until the whole frame has arrived.
  /// The reader cannot be used after an error.
  /// Errors: as Stream::read_some; closed at the end of the stream; truncated inside a frame;
  /// malformed or too_large for an invalid length.
  Result<Slice> next(Time deadline = no_deadline) {
    const std::int32_t length = TRY(peek_length(deadline));
    if (length < 0) return Error(Errc::malformed, "a frame of negative length");
    const auto size = static_cast<std::size_t>(length);
    if (size > frame_bytes_max_)
      return Error(Errc::too_large, "a frame of " + std::to_string(size) + " bytes");
    begin_ += length_bytes;

    Buffer frame(size);
    const std::size_t copied = std::min(size, held());
    if (copied > 0) std::memcpy(frame.data(), buffer_.data() + begin_, copied);
    begin_ += copied;
    if (copied < size) TRY(read_exactly(stream_, frame.bytes().subspan(copied), deadline));
    return std::move(frame).freeze();
  }

 private:
  std::size_t held() const { return end_ - begin_; }

  Result<std::size_t> fill(Time deadline) {
    if (begin_ > 0) {
      std::memmove(buffer_.data(), buffer_.data() + begin_, held());
      end_ -= begin_;
      begin_ = 0;
    }
    const std::size_t count = TRY(stream_.read_some(MutableBytes(buffer_).subspan(end_), deadline));
    end_ += count;
    return count;
  }

  static constexpr std::size_t length_bytes = sizeof(std::int32_t);

  Stream& stream_;
  std::size_t frame_bytes_max_;
  std::array<std::uint8_t, 2048> buffer_;
  std::size_t begin_ = 0;  // The start of the buffered bytes that are not yet consumed.
  std::size_t end_ = 0;
};

}  // namespace faultline
