#include "tls/stream.h"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <algorithm>
#include <cstring>

#include "runtime/fiber.h"
#include "tls/material.h"
#include "tls/wire.h"

namespace faultline::tls {
namespace {

constexpr std::size_t record_bytes_max = SSL3_RT_MAX_PLAIN_LENGTH;
// The maximum size of a record's header, nonce, tag and padding, with any cipher suite.
constexpr std::size_t record_overhead_max = 96;
// One call reads or writes at most this many bytes. A larger size would save few system calls, and
// would not fit in the processor's cache.
constexpr std::size_t transfer_bytes_max = 8 * record_bytes_max;
constexpr std::size_t receive_bytes_min = 1024;
// During a read, OpenSSL writes only alerts, which are sent with the next write.
constexpr std::size_t alert_bytes_max = 1024;

std::size_t with_overhead(std::size_t bytes) {
  return bytes + (bytes / record_bytes_max + 1) * record_overhead_max;
}

}  // namespace

TlsStream::TlsStream(const Env& env, std::shared_ptr<const Material> material,
                     std::unique_ptr<Stream> inner, std::optional<std::string> server)
    : clock_(env.clock),
      trace_(env.trace),
      jobs_(env.jobs),
      material_(std::move(material)),
      wire_(std::make_shared<Wire>(env.tasks, std::move(inner))),
      server_(std::move(server)) {}

TlsStream::~TlsStream() {
  if (wire_->is_sending()) wire_->inner().reset();
  SSL_free(session_);
}

Result<> TlsStream::usable() const {
  if (Fiber::current()->cancelled()) return Error(Errc::cancelled);
  if (is_reset_) return Error(Errc::closed);
  if (is_broken_) return Error(Errc::connection_reset, "broken earlier");
  return {};
}

Error TlsStream::broken(const std::string& why) {
  is_broken_ = true;
  return {Errc::connection_reset, "TLS: " + why};
}

Result<std::size_t> TlsStream::decrypt(MutableBytes buffer) {
  // SSL_get_error() would attribute an error that other code has left on this thread to this
  // stream.
  if (ERR_peek_error() != 0) ERR_clear_error();
  std::size_t filled = 0;
  while (filled < buffer.size() && (!wire_->input().empty() || SSL_pending(session_) > 0)) {
    std::size_t count = 0;
    if (SSL_read_ex(session_, buffer.data() + filled, buffer.size() - filled, &count) == 1) {
      filled += count;
      continue;
    }
    const int why = SSL_get_error(session_, 0);
    if (why == SSL_ERROR_WANT_READ || why == SSL_ERROR_ZERO_RETURN) break;
    Error error = broken(take_error_reason());
    if (filled == 0) return error;
    break;
  }
  return filled;
}

Result<std::size_t> TlsStream::read_some(MutableBytes buffer, Time deadline) {
  ENSURE(!buffer.empty());
  TRY(usable());
  if (is_plaintext_)
    return wire_->input().empty() ? wire_->inner().read_some(buffer, deadline)
                                  : wire_->take_input(buffer);

  for (bool has_received = false;; has_received = true) {
    const std::size_t output_before = wire_->output_bytes();
    const std::size_t count = TRY(decrypt(buffer));
    if (wire_->output_bytes() > std::max(output_before, alert_bytes_max))
      return broken("the peer keeps asking to renegotiate");
    if (count > 0 || (SSL_get_shutdown(session_) & SSL_RECEIVED_SHUTDOWN) != 0) return count;

    // Check the deadline, because a peer can keep sending empty records forever.
    if (has_received && clock_.now() >= deadline) return Error(Errc::timed_out);

    const bool is_inside_record =
        SSL_has_pending(session_) == 1 || std::string_view(SSL_rstate_string(session_)) == "RB";
    // An idle connection waits for data with the caller's small buffer, which exists anyway.
    const bool may_be_idle = !is_inside_record && buffer.size() >= receive_bytes_min &&
                             buffer.size() <= record_bytes_max;
    const std::size_t wanted = std::clamp(
        buffer.size(), is_inside_record ? record_bytes_max : receive_bytes_min, transfer_bytes_max);
    if (TRY(may_be_idle ? wire_->receive_through(buffer, deadline)
                        : wire_->receive(with_overhead(wanted), deadline)))
      continue;
    if (is_inside_record) return broken("the stream ends inside a record");
    return std::size_t{0};
  }
}

/// Gathers small pieces into full records, because the fixed cost of a record equals that of a
/// kilobyte of data.
Result<std::size_t> TlsStream::encrypt(std::span<const Bytes> pieces) {
  std::size_t total = 0;
  for (const Bytes piece : pieces) total = std::min(total + piece.size(), transfer_bytes_max);
  ENSURE(total > 0);
  wire_->reserve_output(with_overhead(total));

  Buffer gathered;
  Bytes piece;
  const auto take = [&](std::size_t bytes_max) {
    for (; piece.empty(); pieces = pieces.subspan(1)) piece = pieces.front();
    const Bytes taken = piece.first(std::min(bytes_max, piece.size()));
    piece = piece.subspan(taken.size());
    return taken;
  };

  for (std::size_t left = total; left > 0;) {
    const std::size_t size = std::min(left, record_bytes_max);
    Bytes record = take(size);
    if (record.size() < size) {
      if (gathered.size() == 0) gathered = Buffer(size);
      for (std::size_t filled = 0; filled < size; filled += record.size()) {
        if (filled > 0) record = take(size - filled);
        std::memcpy(gathered.data() + filled, record.data(), record.size());
      }
      record = {gathered.data(), size};
    }

    std::size_t count = 0;
    if (SSL_write_ex(session_, record.data(), size, &count) != 1)
      return broken(take_error_reason());
    left -= size;
  }
  return total;
}

Result<std::size_t> TlsStream::write_some(std::span<const Bytes> pieces, Time deadline) {
  if (is_plaintext_) return wire_->inner().write_some(pieces, deadline);
  TRY(usable());
  if (has_ended_writing_) return Error(Errc::closed);
  TRY(wire_->wait_until_sent(deadline));
  const std::size_t count = TRY(encrypt(pieces));
  TRY(wire_->send(deadline));
  return count;
}

Result<> TlsStream::shutdown_write() {
  if (is_plaintext_) return wire_->inner().shutdown_write();
  TRY(usable());
  if (std::exchange(has_ended_writing_, true)) return {};
  SSL_shutdown(session_);
  ERR_clear_error();
  return wire_->send(clock_.now(), true);
}

void TlsStream::reset() {
  is_reset_ = true;
  wire_->inner().reset();
}

bool TlsStream::peer_has_ended() { return is_broken_ || wire_->inner().peer_has_ended(); }

const Endpoint& TlsStream::local() const { return wire_->inner().local(); }

const Endpoint& TlsStream::peer() const { return wire_->inner().peer(); }

}  // namespace faultline::tls
