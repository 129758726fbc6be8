// The network as a node sees it: TCP, with all of its failures.
//
// A stream supports one reading fiber and one writing fiber at a time. Destroying a Stream or
// Listener releases it without waiting. As in TCP, the connection is reset if it has unread data or
// a pending write.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>

#include "base/bytes.h"
#include "base/endpoint.h"
#include "base/result.h"
#include "base/slice.h"
#include "base/time.h"

namespace faultline {

class Stream {
 public:
  virtual ~Stream() = default;

  /// Reads at least one byte, at most buffer.size(). Suspends while nothing has arrived.
  /// Requires: buffer is not empty.
  /// Returns:  bytes read; 0 once the peer has shut down its side and all it sent was read.
  /// Errors:   connection_reset, timed_out (nothing was read; the stream stays usable), closed,
  ///           cancelled.
  virtual Result<std::size_t> read_some(MutableBytes buffer, Time deadline) = 0;

  /// Writes at least one byte of the pieces, in order. Suspends while the peer's window is full.
  /// Requires: the pieces hold at least one byte; they stay unchanged until it returns.
  /// Returns:  bytes written.
  /// Errors: connection_reset, timed_out (nothing was written; the stream stays usable), closed
  /// (after shutdown_write), cancelled.
  virtual Result<std::size_t> write_some(std::span<const Bytes> pieces, Time deadline) = 0;

  /// Sends end-of-stream after what was written. Reading goes on. Errors: connection_reset, closed,
  /// cancelled.
  virtual Result<> shutdown_write() = 0;

  /// Breaks the connection: both directions end now, the peer sees connection_reset. Suspended
  /// calls return `closed`.
  virtual void reset() = 0;

  /// Returns whether the peer's end-of-stream or reset has arrived, even if earlier bytes are still
  /// unread. Does not suspend.
  virtual bool peer_has_ended() = 0;

  virtual const Endpoint& local() const = 0;
  virtual const Endpoint& peer() const = 0;
};

class Listener {
 public:
  virtual ~Listener() = default;

  /// Suspends until a peer connects. Errors: timed_out, closed, resource_exhausted (wait a little
  /// and go on), cancelled.
  virtual Result<std::unique_ptr<Stream>> accept(Time deadline) = 0;
  /// Returns the bound address. If port 0 was requested, the address has the port that was chosen.
  virtual const Endpoint& local() const = 0;
  /// Stops listening. Suspended accepts return `closed`.
  virtual void close() = 0;
};

/// One UDP packet.
struct Datagram {
  /// An outgoing datagram names its receiver here, and an incoming datagram its sender.
  Endpoint peer;
  std::uint16_t local_port = 0;
  Slice bytes;
};

class Network {
 public:
  virtual ~Network() = default;

  /// Errors: address_in_use, unreachable (no such local address), invalid_argument, cancelled.
  virtual Result<std::unique_ptr<Listener>> listen(const Endpoint& local) = 0;
  /// Resolves and connects. Errors: connection_refused, unreachable, timed_out, connection_reset,
  /// cancelled.
  virtual Result<std::unique_ptr<Stream>> connect(const Endpoint& peer, Time deadline) = 0;

  // Only supervised programs use UDP, so only the simulator implements the next two functions.

  /// The datagram may be lost, or overtaken by a later one. Does not suspend. Errors: unsupported,
  /// unreachable, cancelled.
  virtual Result<> send_datagram(const Datagram& /*datagram*/) { return Error(Errc::unsupported); }
  /// Suspends until a datagram arrives for any port. Those that are sent before the first call are
  /// lost.
  /// Requires: one fiber calls it. Errors: unsupported, cancelled.
  virtual Result<Datagram> receive_datagram() { return Error(Errc::unsupported); }
};

/// Fills `buffer`. Errors: as read_some; truncated if the stream ends before the last byte (detail
/// says after how many).
Result<> read_exactly(Stream& stream, MutableBytes buffer, Time deadline);

/// Writes pieces in order, over as many attempts as needed. The pieces must outlive this object.
class PendingWrite {
 public:
  explicit PendingWrite(std::span<const Slice> pieces) : pieces_(pieces) {}
  /// Writes what is left. Errors: as write_some; after timed_out call it again.
  Result<> write_all(Stream& stream, Time deadline);
  std::uint64_t written() const { return written_; }  // bytes

 private:
  std::span<const Slice> pieces_;
  std::uint64_t written_ = 0;
  std::size_t skip_ = 0;  // The number of bytes already written from the first piece.
};

/// Writes all pieces, in order. Errors: as write_some; how much was written is unknown then.
Result<> write_all(Stream& stream, std::span<const Slice> pieces, Time deadline);
Result<> write_all(Stream& stream, Bytes bytes, Time deadline);

}  // namespace faultline
