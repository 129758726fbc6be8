#include "tls/stream.h"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <algorithm>

#include "runtime/fiber.h"
#include "tls/material.h"
#include "tls/records.h"
#include "tls/wire.h"

namespace faultline::tls {
namespace {

constexpr std::size_t receive_bytes_min = 1024;
// During a read, OpenSSL writes only alerts, which are sent with the next write.
constexpr std::size_t alert_bytes_max = 1024;
// Fewer bytes cost the reactor about as much as handing them over.
constexpr std::size_t transfer_bytes_min = 128 << 10;
// The other direction waits for a transfer, and this many bytes take about a millisecond.
constexpr std::size_t transfer_bytes_max = 2 << 20;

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

bool TlsStream::hands_over(std::size_t bytes) const {
  return bytes >= transfer_bytes_min && wire_->inner().transfers() != nullptr;
}

/// Decrypts what has been received. `elsewhere`, it also receives what has arrived.
/// Requires: the caller holds the session's lock.
Result<std::size_t> TlsStream::read_records(MutableBytes buffer, bool elsewhere) {
  TRY(usable());
  const std::size_t output_before = wire_->output_bytes();
  Processed read;
  if (elsewhere) {
    TRY(wire_->lend(Wire::Direction::input, [&](SocketCalls& socket) {
      read = receive_and_decrypt(session_, *wire_, buffer, socket);
      material_->library->leave_thread();
    }));
  } else {
    read = decrypt(session_, *wire_, buffer);
  }

  if (read.failure) {
    Error error = broken(*read.failure);
    if (read.bytes == 0) return error;
  }
  if (wire_->output_bytes() > std::max(output_before, alert_bytes_max))
    return broken("the peer keeps asking to renegotiate");
  return read.bytes;
}

Result<std::size_t> TlsStream::read_some(MutableBytes buffer, Time deadline) {
  ENSURE(!buffer.empty());
  TRY(usable());
  if (is_plaintext_)
    return wire_->input().empty() ? wire_->inner().read_some(buffer, deadline)
                                  : wire_->take_input(buffer);

  for (bool has_received = false;; has_received = true) {
    bool is_inside_record = false;
    {
      const Mutex::Guard guard = TRY(wire_->session_lock().lock());
      const std::size_t count = TRY(read_records(buffer, /*elsewhere=*/false));
      if (count > 0 || (SSL_get_shutdown(session_) & SSL_RECEIVED_SHUTDOWN) != 0) return count;
      is_inside_record =
          SSL_has_pending(session_) == 1 || std::string_view(SSL_rstate_string(session_)) == "RB";
    }

    // Check the deadline, because a peer can keep sending empty records forever.
    if (has_received && clock_.now() >= deadline) return Error(Errc::timed_out);

    // An idle connection waits for data with the caller's small buffer, which exists anyway.
    const bool may_be_idle = !is_inside_record && buffer.size() >= receive_bytes_min &&
                             buffer.size() <= record_bytes_max;
    const std::size_t wanted = std::clamp(
        buffer.size(), is_inside_record ? record_bytes_max : receive_bytes_min, call_bytes_max);
    if (TRY(may_be_idle ? wire_->receive_through(buffer, deadline)
                        : wire_->receive(with_overhead(wanted), deadline)))
      continue;
    if (is_inside_record) return broken("the stream ends inside a record");
    return std::size_t{0};
  }
}

Result<std::size_t> TlsStream::read_announced(MutableBytes buffer, Time deadline) {
  if (is_plaintext_ || !hands_over(buffer.size())) return read_some(buffer, deadline);
  TRY(usable());

  // A record is longer than its plaintext, and OpenSSL holds at most one. So the peer must still
  // send at least the difference.
  buffer = buffer.first(std::min(buffer.size(), transfer_bytes_max));
  const std::size_t held = wire_->input().size() + SSL3_RT_MAX_PACKET_SIZE;
  if (buffer.size() > held)
    TRY(wire_->inner().transfers()->wait_for_input(buffer.size() - held, deadline));
  {
    const Mutex::Guard guard = TRY(wire_->session_lock().lock());
    if (const std::size_t count = TRY(read_records(buffer, /*elsewhere=*/true)); count > 0)
      return count;
  }
  return read_some(buffer, deadline);
}

/// Leaves what it has not sent in the wire's output.
Result<std::size_t> TlsStream::write_records(std::span<const Bytes> pieces) {
  const Mutex::Guard guard = TRY(wire_->session_lock().lock());
  TRY(usable());
  Plaintext text(pieces, transfer_bytes_max);
  Processed written;
  if (hands_over(text.size())) {
    TRY(wire_->lend(Wire::Direction::output, [&](SocketCalls& socket) {
      written = encrypt_and_send(session_, *wire_, text, socket);
      material_->library->leave_thread();
    }));
  } else {
    written = encrypt(session_, *wire_, text);
  }
  if (written.failure) return broken(*written.failure);
  return written.bytes;
}

Result<std::size_t> TlsStream::write_some(std::span<const Bytes> pieces, Time deadline) {
  if (is_plaintext_) return wire_->inner().write_some(pieces, deadline);
  TRY(usable());
  if (has_ended_writing_) return Error(Errc::closed);
  TRY(wire_->wait_until_sent(deadline));
  const std::size_t count = TRY(write_records(pieces));
  TRY(wire_->send(deadline));
  return count;
}

Result<> TlsStream::shutdown_write() {
  if (is_plaintext_) return wire_->inner().shutdown_write();
  {
    const Mutex::Guard guard = TRY(wire_->session_lock().lock());
    TRY(usable());
    if (std::exchange(has_ended_writing_, true)) return {};
    SSL_shutdown(session_);
    ERR_clear_error();
  }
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
