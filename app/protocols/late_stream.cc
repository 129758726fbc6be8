// Holding the whole connection misses a reordering between two subscriptions on one connection.
#include "app/protocols/late_stream.h"

#include <cstring>

#include "app/protocols/http2_holder.h"
#include "base/text.h"

namespace faultline::harness {

struct LateStream::Link {
  // Two fibers write, and a stream takes one at a time.
  Result<> flush() {
    if ((is_holding && !is_http2) || std::exchange(is_writing, true)) return {};
    Result<> written;
    while (written && !unsent.empty()) {
      const std::string bytes = std::exchange(unsent, {});
      written = write_all(*inner, as_bytes(bytes), no_deadline);
    }
    is_writing = false;
    return written;
  }

  Result<> deliver(Interceptor& interceptor, Duration latency, RequestId request) {
    // Many servers abandon a request as soon as its connection ends.
    constexpr Duration time_to_serve = 2s;
    TRY(interceptor.delay(latency));
    TRY(interceptor.shared.thawed.wait_until([&] { return !interceptor.shared.is_frozen; }));
    is_holding = false;
    if (is_http2) unsent += http2.release();
    const bool is_open = !inner->peer_has_ended();
    TRY(flush());
    if (is_open) interceptor.seen.wire().late_arrivals[request] = latency;
    if (!is_closed) return {};
    TRY(interceptor.delay(time_to_serve));
    return inner->shutdown_write();
  }

  std::unique_ptr<Stream> inner;
  std::string unsent{};
  Http2Holder http2{};
  bool is_http2 = false;
  bool is_holding = false;
  bool is_writing = false;
  bool is_closed = false;  // By the program.
};

LateStream::LateStream(Interceptor& interceptor, std::unique_ptr<Stream> inner)
    : interceptor_(interceptor), link_(std::make_shared<Link>(std::move(inner))) {}

LateStream::~LateStream() { link_->is_closed = true; }

bool LateStream::is_holding() const { return link_->is_holding; }

void LateStream::hold(Duration latency, RequestId request, const std::string& key) {
  ENSURE(!is_holding());
  link_->is_holding = true;
  if (const auto stream = integer_value<std::uint32_t>(key)) link_->http2.hold(*stream);
  interceptor_.deliveries.spawn("late request",
                                [&interceptor = interceptor_, link = link_, latency, request] {
                                  static_cast<void>(link->deliver(interceptor, latency, request));
                                });
}

Result<std::size_t> LateStream::write_some(std::span<const Bytes> pieces, Time) {
  std::string bytes;
  for (const Bytes piece : pieces) bytes += as_text(piece);
  std::string_view rest = bytes;
  if (!std::exchange(has_written_, true) && rest.starts_with(http2_preface)) {
    link_->is_http2 = true;
    link_->unsent = http2_preface;
    rest.remove_prefix(http2_preface.size());
  }

  while (is_holding() && link_->unsent.size() > wire_message_bytes_max) TRY(interceptor_.delay(1s));
  link_->unsent += link_->is_http2 ? link_->http2.to_server(rest) : bytes;
  TRY(link_->flush());
  return bytes.size();
}

Result<std::size_t> LateStream::read_some(MutableBytes buffer, Time deadline) {
  while (unread_.empty()) {
    const std::size_t count = TRY(link_->inner->read_some(buffer, deadline));
    if (count == 0 || !link_->is_http2) return count;
    unread_ = link_->http2.to_program(as_text(buffer.first(count)));
  }
  const std::size_t count = std::min(buffer.size(), unread_.size());
  std::memcpy(buffer.data(), unread_.data(), count);
  unread_.erase(0, count);
  return count;
}

Result<> LateStream::shutdown_write() {
  link_->is_closed = true;
  return is_holding() ? Result<>() : link_->inner->shutdown_write();
}

void LateStream::reset() {
  link_->is_closed = true;
  if (!is_holding()) link_->inner->reset();
}

bool LateStream::peer_has_ended() { return link_->inner->peer_has_ended(); }
const Endpoint& LateStream::local() const { return link_->inner->local(); }
const Endpoint& LateStream::peer() const { return link_->inner->peer(); }
TcpControl* LateStream::tcp_control() { return tcp_control_of(*link_->inner); }

}  // namespace faultline::harness
