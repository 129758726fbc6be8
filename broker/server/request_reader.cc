#include "broker/server/request_reader.h"

#include <algorithm>
#include <cstring>

#include "base/endian.h"
#include "broker/protocol/api.h"
#include "broker/protocol/frame.h"

namespace faultline {
namespace {

// A follower's fetch of 20,000 partitions is smaller.
constexpr std::size_t question_bytes_max = 1 << 20;

}  // namespace

Result<bool> RequestReader::fill_at_least(std::size_t count, Time first_byte_deadline) {
  Time deadline = buffered() > 0 ? after(clock_.now(), limits_.receive_timeout) : first_byte_deadline;
  while (buffered() < count) {
    if (begin_ > 0) {
      std::memmove(buffer_.data(), buffer_.data() + begin_, buffered());
      end_ -= begin_;
      begin_ = 0;
    }
    const bool first = buffered() == 0;
    const std::size_t got = TRY(stream_.read_some(MutableBytes(buffer_).subspan(end_), deadline));
    if (got == 0) {
      if (first) return false;
      return Error(Errc::truncated, "end of stream inside the length of a request");
    }
    end_ += got;
    if (first) deadline = after(clock_.now(), limits_.receive_timeout);
  }
  return true;
}

/// The budget of the request that follows, all of `size` bytes.
Result<Semaphore*> RequestReader::memory_for(std::size_t size) {
  if (size < sizeof(std::int16_t)) return &memory_.questions;  // too small for an API key: it will be refused
  if (!TRY(fill_at_least(sizeof(std::int16_t), after(clock_.now(), limits_.receive_timeout))))
    return Error(Errc::truncated, "end of stream inside a request");
  const auto key = static_cast<protocol::ApiKey>(load_be<std::int16_t>(buffer_.data() + begin_));
  const bool question = key != protocol::ApiKey::produce && size <= question_bytes_max;
  return question ? &memory_.questions : &memory_.records;
}

/// Reads the rest of a body. A few peers that announce large requests and send nothing must not block all others.
Result<> RequestReader::receive(MutableBytes rest, const HeldPermits& memory) {
  const Time deadline = after(clock_.now(), limits_.receive_timeout);
  while (!rest.empty()) {
    const Time look = std::min(deadline, after(clock_.now(), limits_.stalled_timeout));
    const Result<std::size_t> got = stream_.read_some(rest, look);
    if (!got && got.error() == Errc::timed_out && look < deadline && !memory.contended()) continue;
    if (TRY(got) == 0)
      return Error(Errc::truncated, "end of stream, " + std::to_string(rest.size()) + " bytes before the end of a request");
    rest = rest.subspan(*got);
  }
  return {};
}

Result<std::optional<Frame>> RequestReader::next() {
  if (!TRY(fill_at_least(protocol::frame_length_bytes, after(clock_.now(), limits_.idle_timeout)))) return std::optional<Frame>();
  const auto length = load_be<std::int32_t>(buffer_.data() + begin_);
  if (length < 0) return Error(Errc::malformed, "a request of " + std::to_string(length) + " bytes");
  if (length > limits_.frame_bytes_max) {
    return Error(Errc::too_large, "a request of " + std::to_string(length) + " bytes; socket.request.max.bytes is " +
                                      std::to_string(limits_.frame_bytes_max));
  }
  begin_ += protocol::frame_length_bytes;

  const auto size = static_cast<std::size_t>(length);
  Semaphore& budget = *TRY(memory_for(size));
  // No deadline: the requests that hold the memory have one, and this connection is not the cause.
  TRY(budget.acquire(size));
  HeldPermits memory(budget, size);
  Buffer body(size);
  const std::size_t ready = std::min(size, buffered());
  if (ready > 0) std::memcpy(body.data(), buffer_.data() + begin_, ready);
  begin_ += ready;
  TRY(receive(body.bytes().subspan(ready), memory));
  return std::optional<Frame>(Frame{std::move(body).freeze(), std::move(memory)});
}

}  // namespace faultline
