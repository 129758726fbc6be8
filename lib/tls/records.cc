#include "tls/records.h"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <algorithm>
#include <cstring>
#include <utility>

namespace faultline::tls {

static_assert(record_bytes_max == SSL3_RT_MAX_PLAIN_LENGTH);

std::size_t with_overhead(std::size_t bytes) {
  // The maximum size of a record's header, nonce, tag and padding, with any cipher suite.
  constexpr std::size_t record_overhead_max = 96;
  return bytes + (bytes / record_bytes_max + 1) * record_overhead_max;
}

Processed decrypt(SSL* session, Wire& wire, MutableBytes buffer) {
  // SSL_get_error() would attribute an error that other code has left on this thread to this
  // stream.
  if (ERR_peek_error() != 0) ERR_clear_error();
  std::size_t filled = 0;
  while (filled < buffer.size() && (!wire.input().empty() || SSL_pending(session) > 0)) {
    std::size_t count = 0;
    if (SSL_read_ex(session, buffer.data() + filled, buffer.size() - filled, &count) == 1) {
      filled += count;
      continue;
    }
    const int why = SSL_get_error(session, 0);
    if (why == SSL_ERROR_WANT_READ || why == SSL_ERROR_ZERO_RETURN) break;
    return {filled, take_error_reason()};
  }
  return {filled, std::nullopt};
}

Processed receive_and_decrypt(SSL* session, Wire& wire, MutableBytes buffer, SocketCalls& socket) {
  // The calls are counted, because a peer can keep sending records without plaintext.
  constexpr int calls_max = 32;
  Processed all;
  for (int calls = 0;; ++calls) {
    Processed more = decrypt(session, wire, buffer.subspan(all.bytes));
    all = {all.bytes + more.bytes, std::move(more.failure)};
    // Input that is left has come after the peer's close_notify.
    if (all.failure || all.bytes == buffer.size() || !wire.input().empty() || calls == calls_max)
      return all;
    const std::size_t wanted =
        std::clamp(buffer.size() - all.bytes, record_bytes_max, call_bytes_max);
    if (!wire.receive_now(socket, with_overhead(wanted))) return all;
  }
}

Plaintext::Plaintext(std::span<const Bytes> pieces, std::size_t bytes_max) : pieces_(pieces) {
  for (const Bytes piece : pieces) size_ = std::min(size_ + piece.size(), bytes_max);
}

Bytes Plaintext::take(std::size_t bytes_max) {
  ENSURE(bytes_max <= size_);
  for (; piece_.empty(); pieces_ = pieces_.subspan(1)) piece_ = pieces_.front();
  const Bytes taken = piece_.first(std::min(bytes_max, piece_.size()));
  piece_ = piece_.subspan(taken.size());
  size_ -= taken.size();
  return taken;
}

/// Gathers small pieces into full records, because the fixed cost of a record equals that of a
/// kilobyte of data.
Processed encrypt(SSL* session, Wire& wire, Plaintext& text) {
  const std::size_t total = std::min(text.size(), call_bytes_max);
  ENSURE(total > 0);
  wire.reserve_output(with_overhead(total));

  Buffer gathered;
  for (std::size_t left = total; left > 0;) {
    const std::size_t size = std::min(left, record_bytes_max);
    Bytes record = text.take(size);
    if (record.size() < size) {
      if (gathered.size() == 0) gathered = Buffer(size);
      for (std::size_t filled = 0; filled < size; filled += record.size()) {
        if (filled > 0) record = text.take(size - filled);
        std::memcpy(gathered.data() + filled, record.data(), record.size());
      }
      record = {gathered.data(), size};
    }

    std::size_t count = 0;
    if (SSL_write_ex(session, record.data(), size, &count) != 1)
      return {total - left, take_error_reason()};
    left -= size;
  }
  return {total, std::nullopt};
}

Processed encrypt_and_send(SSL* session, Wire& wire, Plaintext& text, SocketCalls& socket) {
  // Each call on the socket may wake a thread, which costs as much as encrypting tens of kilobytes.
  constexpr std::size_t runs_per_call = 4;
  const std::size_t runs = std::min(runs_per_call, (text.size() / call_bytes_max) + 1);
  wire.reserve_output(runs * with_overhead(call_bytes_max));

  Processed all;
  do {
    for (std::size_t i = 0; i < runs && text.size() > 0 && !all.failure; ++i) {
      // OpenSSL frees its buffer after each record, which only the last ones need to do.
      if (text.size() > call_bytes_max) SSL_clear_mode(session, SSL_MODE_RELEASE_BUFFERS);
      Processed more = encrypt(session, wire, text);
      SSL_set_mode(session, SSL_MODE_RELEASE_BUFFERS);
      all = {all.bytes + more.bytes, std::move(more.failure)};
    }
  } while (!all.failure && wire.send_now(socket) && text.size() > 0);
  return all;
}

}  // namespace faultline::tls
