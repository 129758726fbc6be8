#include "runtime/network.h"

#include <array>

#include "base/check.h"

namespace faultline {
namespace {

// With this many pieces, a response for many partitions needs few system calls. The number is well
// below IOV_MAX.
constexpr std::size_t pieces_per_write = 64;

}  // namespace

Result<> read_exactly(Stream& stream, MutableBytes buffer, Time deadline) {
  std::size_t filled = 0;
  while (filled < buffer.size()) {
    const std::size_t count = TRY(stream.read_announced(buffer.subspan(filled), deadline));
    if (count == 0) {
      return Error(Errc::truncated, "end of stream after " + std::to_string(filled) + " of " +
                                        std::to_string(buffer.size()) + " bytes");
    }
    filled += count;
  }
  return {};
}

Result<> PendingWrite::write_all(Stream& stream, Time deadline) {
  std::array<Bytes, pieces_per_write> window;
  for (;;) {
    std::size_t count = 0;
    for (std::size_t i = 0; i < pieces_.size() && count < window.size(); ++i) {
      const Bytes piece = i == 0 ? pieces_[i].bytes().subspan(skip_) : pieces_[i].bytes();
      if (!piece.empty()) window[count++] = piece;
    }
    if (count == 0) return {};

    std::size_t written =
        TRY(stream.write_some(std::span<const Bytes>(window.data(), count), deadline));
    written_ += written;
    while (!pieces_.empty() && written >= pieces_.front().size() - skip_) {
      written -= pieces_.front().size() - skip_;
      skip_ = 0;
      pieces_ = pieces_.subspan(1);
    }
    skip_ += written;
  }
}

Result<> write_all(Stream& stream, std::span<const Slice> pieces, Time deadline) {
  return PendingWrite(pieces).write_all(stream, deadline);
}

Result<> write_all(Stream& stream, Bytes bytes, Time deadline) {
  while (!bytes.empty()) {
    const std::size_t written = TRY(stream.write_some(std::span<const Bytes>(&bytes, 1), deadline));
    bytes = bytes.subspan(written);
  }
  return {};
}

}  // namespace faultline
