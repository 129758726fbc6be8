// Encrypts and decrypts the records of an established session. These functions touch only their
// arguments and never suspend, so any thread may run them. This header is private to tls/.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>

#include "base/bytes.h"
#include "runtime/network.h"
#include "tls/wire.h"

namespace faultline::tls {

inline constexpr std::size_t record_bytes_max = 16 << 10;
/// One call on the inner stream moves at most this many bytes. A larger size would save few system
/// calls, and would not fit in the processor's cache.
inline constexpr std::size_t call_bytes_max = 8 * record_bytes_max;

/// Returns how many bytes the records for so much plaintext take at most.
std::size_t with_overhead(std::size_t bytes);

struct Processed {
  std::size_t bytes = 0;               // Of plaintext.
  std::optional<std::string> failure;  // Why the session is broken after those bytes.
};

/// Decrypts the wire's input until it ends or `buffer` is full.
Processed decrypt(ssl_st* session, Wire& wire, MutableBytes buffer);
/// Like decrypt(), but goes on while the socket has more.
Processed receive_and_decrypt(ssl_st* session, Wire& wire, MutableBytes buffer,
                              SocketCalls& socket);

/// The bytes of a write that are not yet encrypted.
class Plaintext {
 public:
  /// Holds no more than the first `bytes_max` of the pieces.
  Plaintext(std::span<const Bytes> pieces, std::size_t bytes_max);

  std::size_t size() const { return size_; }
  /// Removes and returns up to `bytes_max` contiguous bytes. Requires: bytes_max <= size().
  Bytes take(std::size_t bytes_max);

 private:
  std::span<const Bytes> pieces_;
  Bytes piece_;
  std::size_t size_ = 0;
};

/// Encrypts up to call_bytes_max into the wire's output.
Processed encrypt(ssl_st* session, Wire& wire, Plaintext& text);
/// Like encrypt(), but goes on while the socket takes all output.
Processed encrypt_and_send(ssl_st* session, Wire& wire, Plaintext& text, SocketCalls& socket);

}  // namespace faultline::tls
