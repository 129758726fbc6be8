#include "broker/server/request_reader.h"

#include <algorithm>
#include <cstring>

#include "base/endian.h"
#include "broker/protocol/frame.h"
#include "runtime/sync.h"

namespace faultline {
namespace {

// At most this many bytes of a body are charged and allocated before they arrive. A request with
// one full batch fits in this size.
constexpr std::size_t step_bytes_max = 2 << 20;
// The interval between checks of how fast a body is arriving.
constexpr Duration pace_interval = 1s;

}  // namespace

Result<bool> RequestReader::fill_at_least(std::size_t count, Time first_byte_deadline) {
  Time deadline =
      buffered() > 0 ? after(clock_.now(), limits_.receive_timeout) : first_byte_deadline;
  while (buffered() < count) {
    if (begin_ > 0) {
      std::memmove(buffer_.data(), buffer_.data() + begin_, buffered());
      end_ -= begin_;
      begin_ = 0;
    }

    const bool first = buffered() == 0;
    const Result<std::size_t> read =
        stream_.read_some(MutableBytes(buffer_).subspan(end_), deadline);
    if (!read && read.error() == Errc::timed_out)
      return Error(Errc::timed_out, first ? "no request within connections.max.idle.ms"
                                          : "a request arrives too slowly");

    const std::size_t got = TRY(read);
    if (got == 0) {
      if (first) return false;
      return Error(Errc::truncated, "end of stream inside the length of a request");
    }
    end_ += got;
    if (first) deadline = after(clock_.now(), limits_.receive_timeout);
  }
  return true;
}

/// Returns how many more bytes of a body to charge and read. Small steps cost extra system calls,
/// so they are used only once a quarter of the pool is in use. Each small step doubles the received
/// size.
std::size_t RequestReader::next_step(std::size_t received) const {
  const bool plenty = memory_.pool().used() < memory_.pool().capacity() / 4;
  return plenty ? step_bytes_max : std::clamp(received, buffer_bytes, step_bytes_max);
}

/// Fills `rest` from the stream. If other requests are waiting for memory, this fails early when
/// the peer is sending too slowly to meet its deadline.
Result<> RequestReader::receive(MutableBytes rest, Pace& pace) {
  const std::size_t ready = std::min(rest.size(), buffered());
  std::memcpy(rest.data(), buffer_.data() + begin_, ready);
  begin_ += ready;

  for (rest = rest.subspan(ready); !rest.empty();) {
    if (const Time now = clock_.now(); now >= std::min(pace.next_look, pace.deadline)) {
      if (now >= pace.deadline || (pace.since_look < pace.due_per_look && memory_.contended()))
        return Error(Errc::timed_out, "a request arrives too slowly");
      pace.next_look = after(now, pace_interval);
      pace.since_look = 0;
    }

    const Result<std::size_t> got =
        stream_.read_announced(rest, std::min(pace.next_look, pace.deadline));
    if (!got && got.error() == Errc::timed_out) continue;
    if (TRY(got) == 0) return Error(Errc::truncated, "end of stream inside a request");
    pace.since_look += *got;
    rest = rest.subspan(*got);
  }
  return {};
}

Result<Frame> RequestReader::read_body(std::size_t size) {
  const Time begin = clock_.now();
  const auto looks = static_cast<std::size_t>(limits_.receive_timeout / pace_interval) + 1;
  Pace pace{.deadline = after(begin, limits_.receive_timeout),
            .next_look = after(begin, pace_interval),
            .due_per_look = size / looks + 1};

  MemoryCharge charge(memory_);
  Buffer body;
  for (std::size_t received = 0; received < size;) {
    const std::size_t end = std::min(size, received + next_step(received));
    if (received > 0 || !charge.try_grow(end, size - end)) {
      const Time waits_since = clock_.now();
      TRY(charge.grow(end - received, size - end));
      maybe_yield();
      const Duration waited = clock_.now() - waits_since;  // This wait is not the peer's fault.
      pace.deadline = after(pace.deadline, waited);
      pace.next_look = after(pace.next_look, waited);
    }

    if (end > body.size()) {
      // Pages use memory only once they are written.
      Buffer larger(end > step_bytes_max ? size : end);
      if (received > 0) std::memcpy(larger.data(), body.data(), received);
      body = std::move(larger);
    }

    TRY(receive(body.bytes().subspan(received, end - received), pace));
    received = end;
  }
  return Frame{std::move(body).freeze(), std::move(charge)};
}

Result<bool> RequestReader::wait_for_next() {
  if (buffered() >= protocol::frame_length_bytes) return true;
  return fill_at_least(protocol::frame_length_bytes, after(clock_.now(), limits_.idle_timeout));
}

Result<std::optional<Frame>> RequestReader::next() {
  if (!TRY(wait_for_next())) return std::optional<Frame>();
  const auto length = load_be<std::int32_t>(buffer_.data() + begin_);
  if (length < 0)
    return Error(Errc::malformed, "a request of " + std::to_string(length) + " bytes");
  if (length > limits_.frame_bytes_max) {
    return Error(Errc::too_large, "a request of " + std::to_string(length) +
                                      " bytes; socket.request.max.bytes is " +
                                      std::to_string(limits_.frame_bytes_max));
  }
  begin_ += protocol::frame_length_bytes;
  return std::optional<Frame>(TRY(read_body(static_cast<std::size_t>(length))));
}

}  // namespace faultline
