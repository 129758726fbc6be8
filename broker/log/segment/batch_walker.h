// BatchWalker reads a file batch by batch. It either reads only the headers or verifies every
// checksum.
//
// It reads many small batches with one call, and skips the bodies of large ones if only headers are
// wanted. The file may be damaged: a batch has to fit between the walker's position and the given
// end.
#pragma once

#include <cstdint>
#include <optional>

#include "base/result.h"
#include "broker/log/segment/batch_header.h"
#include "runtime/clock.h"
#include "runtime/disk.h"

namespace faultline {

/// The timeout that applies to each disk operation.
struct DiskTimeout {
  Clock& clock;
  Duration duration;

  Time deadline() const { return after(clock.now(), duration); }
};

class BatchWalker {
 public:
  enum class Depth : std::uint8_t { headers, checksums };

  /// Walks [position, end) of `file`.
  BatchWalker(File& file, DiskTimeout timeout, std::uint64_t position, std::uint64_t end)
      : file_(file), timeout_(timeout), position_(position), end_(end) {}

  /// Returns the header of the batch at position() and advances past the batch. Returns nothing at
  /// the end. Suspends when the buffer must be refilled.
  /// Errors: corrupt if the batch is incomplete or invalid (the position does not advance);
  /// otherwise as File::read_at.
  Result<std::optional<BatchHeader>> next(Depth depth);

  /// Returns the file position of the next batch.
  std::uint64_t position() const { return position_; }
  /// Returns the bytes of the current batch, without copying them. The last call of next() must
  /// have verified the checksum.
  Slice batch() const { return batch_; }
  /// Continues at `position`. Requires: position <= end.
  void seek(std::uint64_t position) { position_ = position; }

 private:
  Result<> fill(std::size_t count);

  File& file_;
  const DiskTimeout timeout_;
  std::uint64_t position_;
  const std::uint64_t end_;
  Slice run_;  // The buffered bytes of the file, starting at run_position_.
  std::uint64_t run_position_ = 0;
  Slice batch_;
};

}  // namespace faultline
