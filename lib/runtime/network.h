// The network as a node sees it: TCP, with all of its failures.
//
// A stream supports one reading fiber and one writing fiber at a time. Destroying a Stream or
// Listener releases it without waiting. As in TCP, the connection is reset if it has unread data or
// a pending write.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>

#include "base/bytes.h"
#include "base/endpoint.h"
#include "base/result.h"
#include "base/slice.h"
#include "base/time.h"

namespace faultline {

/// The calls that a transfer makes on its connection. They never wait. They return the bytes that
/// they have moved, which is 0 if the connection is not ready, has ended or has failed. The
/// stream's next read or write tells which.
class SocketCalls {
 public:
  virtual ~SocketCalls() = default;
  virtual std::size_t receive(MutableBytes buffer) = 0;
  virtual std::size_t send(Bytes bytes) = 0;
};

/// Lets a layer above a stream, such as TLS, move many bytes on another thread. Only the stream's
/// reader may wait for input or receive, and only its writer may send.
class TransferThreads {
 public:
  virtual ~TransferThreads() = default;

  /// Suspends until `bytes` can be read, the connection can buffer no more, it has ended, or the
  /// deadline has come. Errors: connection_reset, closed, cancelled.
  virtual Result<> wait_for_input(std::size_t bytes, Time deadline) = 0;

  /// Suspends until `transfer` has run on another thread, even if the fiber is cancelled meanwhile.
  /// It counts as the fiber's run time. It must be short, and must touch nothing that another fiber
  /// may use.
  /// Errors: closed; connection_reset or cancelled, if `transfer` has not run.
  virtual Result<> run(const std::function<void(SocketCalls&)>& transfer) = 0;
};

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

  /// Like read_some(), for a caller that knows that the peer is sending enough to fill `buffer`.
  /// It may wait for those bytes until the deadline, and then reads what has arrived.
  virtual Result<std::size_t> read_announced(MutableBytes buffer, Time deadline) {
    return read_some(buffer, deadline);
  }

  /// Returns null if no other thread can serve this stream. The result lives as long as the stream.
  virtual TransferThreads* transfers() { return nullptr; }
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
