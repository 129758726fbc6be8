// RequestReader: reads length-prefixed request frames from a stream.
//
// Small frames are served from a small buffer, one read for many; the body of a large one is read straight into memory of its
// own, where it stays: record batches are not copied on their way to the disk. Memory for a body is asked for from a budget
// before the body is read, so that many large requests at once wait instead of exhausting the machine. The first field, the API
// key, decides which budget that is.
#pragma once

#include <array>
#include <cstdint>
#include <optional>

#include "base/result.h"
#include "base/slice.h"
#include "base/time.h"
#include "runtime/clock.h"
#include "runtime/held_permits.h"
#include "runtime/network.h"
#include "runtime/sync.h"

namespace faultline {

struct Frame {
  Slice bytes;
  HeldPermits memory;
};

/// The memory of all requests of a listener, with one budget for those with records and one for all others. Requests with records
/// keep their memory until followers have fetched the records, so the followers' fetches must not wait for the same budget.
struct RequestMemory {
  explicit RequestMemory(std::uint64_t bytes) : records(bytes), questions(bytes) {}

  Semaphore records;  // and of all requests that are too large for the other budget
  Semaphore questions;
};

struct FrameLimits {
  std::int32_t frame_bytes_max = 0;
  Duration idle_timeout{};     // from the end of one frame to the start of the next
  Duration receive_timeout{};  // from the first byte of a frame to its last
  Duration stalled_timeout{};  // without a byte, while other requests wait for this frame's memory
};

class RequestReader {
 public:
  RequestReader(Stream& stream, const Clock& clock, RequestMemory& memory, FrameLimits limits)
      : stream_(stream), clock_(clock), memory_(memory), limits_(limits) {}

  /// The next frame without its length, or nothing at the end of the stream.
  /// Errors: timed_out (idle or too slow), too_large, malformed (a negative length), truncated, connection_reset, cancelled.
  Result<std::optional<Frame>> next();

 private:
  Result<bool> fill_at_least(std::size_t count, Time first_byte_deadline);
  Result<Semaphore*> memory_for(std::size_t size);
  Result<> receive(MutableBytes rest, const HeldPermits& memory);
  std::size_t buffered() const { return end_ - begin_; }

  // One read system call fetches a whole small request; a large body copies at most this much.
  static constexpr std::size_t buffer_bytes = 4096;

  Stream& stream_;
  const Clock& clock_;
  RequestMemory& memory_;
  const FrameLimits limits_;
  std::array<std::uint8_t, buffer_bytes> buffer_;
  std::size_t begin_ = 0;
  std::size_t end_ = 0;
};

}  // namespace faultline
