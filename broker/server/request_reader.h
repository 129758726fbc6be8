// RequestReader: reads length-prefixed request frames from a stream.
//
// Small frames go through a small buffer, so one read fetches many. The body of a large frame is
// read directly into its own memory and stays there: record batches are not copied on their way to
// the disk. A body is charged step by step as it arrives, so a peer that announces a large frame
// and sends little holds little memory.
#pragma once

#include <array>
#include <cstdint>
#include <optional>

#include "base/result.h"
#include "base/slice.h"
#include "base/time.h"
#include "runtime/clock.h"
#include "runtime/memory_pool.h"
#include "runtime/network.h"

namespace faultline {

struct Frame {
  Slice bytes;
  MemoryCharge memory;
};

struct FrameLimits {
  std::int32_t frame_bytes_max = 0;
  Duration idle_timeout{};     // The time limit from the end of one frame to the start of the next.
  Duration receive_timeout{};  // The time limit from the first byte of a frame to its last byte.
};

class RequestReader {
 public:
  RequestReader(Stream& stream, const Clock& clock, MemoryAccount& memory, FrameLimits limits)
      : stream_(stream), clock_(clock), memory_(memory), limits_(limits) {}

  /// Returns the next frame without its length prefix, or nothing at the end of the stream.
  /// Errors: timed_out (idle or too slow), too_large, malformed (a negative length), truncated,
  /// connection_reset, cancelled.
  Result<std::optional<Frame>> next();
  /// Waits until the next frame begins, and takes no memory for it. Returns: false at the end of
  /// the stream. Errors: as next().
  Result<bool> wait_for_next();
  void set_limits(const FrameLimits& limits) { limits_ = limits; }

 private:
  Result<bool> fill_at_least(std::size_t count, Time first_byte_deadline);
  /// Tracks how fast a body arrives.
  struct Pace {
    Time deadline;
    Time next_look;
    // The number of bytes needed per check for the body to arrive by the deadline.
    std::size_t due_per_look = 0;
    std::size_t since_look = 0;
  };

  Result<Frame> read_body(std::size_t size);
  std::size_t next_step(std::size_t received) const;
  Result<> receive(MutableBytes rest, Pace& pace);
  std::size_t buffered() const { return end_ - begin_; }

  // One read system call fetches a whole small request; a large body copies at most this much.
  static constexpr std::size_t buffer_bytes = 4096;

  Stream& stream_;
  const Clock& clock_;
  MemoryAccount& memory_;
  FrameLimits limits_;
  std::array<std::uint8_t, buffer_bytes> buffer_;
  std::size_t begin_ = 0;
  std::size_t end_ = 0;
};

}  // namespace faultline
