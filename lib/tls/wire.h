// Wire: buffers the encrypted bytes between OpenSSL and the inner stream of a TlsStream. This
// header is private to tls/.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>

#include "base/slice.h"
#include "runtime/network.h"
#include "runtime/sync.h"
#include "runtime/tasks.h"
#include "tls/library.h"

namespace faultline::tls {

class Wire : public std::enable_shared_from_this<Wire> {
 public:
  Wire(Tasks& tasks, std::unique_ptr<Stream> inner) : tasks_(tasks), inner_(std::move(inner)) {}

  Stream& inner() const { return *inner_; }
  /// Returns the BIO through which OpenSSL reads the input and writes the output. The caller owns
  /// the BIO, and this Wire must outlive it.
  bio_st* make_bio();

  /// Reads up to `bytes_max` from the inner stream, unless input is already buffered. Returns false
  /// at the end of the stream. Errors: as Stream.
  Result<bool> receive(std::size_t bytes_max, Time deadline);
  /// Like receive(), but reads into the caller's `scratch` and overwrites it. This costs a copy,
  /// but needs no memory while waiting.
  Result<bool> receive_through(MutableBytes scratch, Time deadline);
  Bytes input() { return input_.rest(); }
  /// Moves input to `buffer`. Returns: how many bytes.
  std::size_t take_input(MutableBytes buffer) { return input_.take(buffer); }
  /// Drops the input, and receives more. Returns: whether more has come.
  bool discard_input(Time deadline);

  /// Allocates memory for this many more bytes of output.
  void reserve_output(std::size_t bytes) { output_.reserve(bytes); }
  std::size_t output_bytes() const { return output_.end; }
  /// Suspends until earlier output has been sent.
  /// Errors: timed_out, cancelled, or the error with which the inner stream failed to send it.
  Result<> wait_until_sent(Time deadline);
  /// Sends the output, followed by end-of-stream if `is_last`. If the deadline passes or the caller
  /// is cancelled, a background fiber sends the rest.
  /// Errors: those of Stream, except timed_out and cancelled.
  Result<> send(Time deadline, bool is_last = false);
  bool is_sending() const { return is_sending_; }

  /// Hold this lock to call OpenSSL, which cannot read and write at once. It is held across a
  /// suspension only by lend().
  Mutex& session_lock() { return session_lock_; }
  enum class Direction : std::uint8_t { input, output };
  /// Runs `transfer` on another thread, which may call OpenSSL and use the buffer of `direction`.
  /// Requires: the caller holds the session's lock; inner().transfers() is not null; for output,
  /// none is being sent.
  /// Errors: as TransferThreads::run().
  Result<> lend(Direction direction, const std::function<void(SocketCalls&)>& transfer);
  /// These are for a transfer. They return whether input has come, and whether all output has gone.
  bool receive_now(SocketCalls& socket, std::size_t bytes_max);
  bool send_now(SocketCalls& socket);

 private:
  struct Run {
    Buffer buffer;
    std::size_t begin = 0;
    std::size_t end = 0;

    Bytes rest() { return {buffer.data() + begin, end - begin}; }
    std::size_t take(MutableBytes into);
    void reserve(std::size_t bytes);
    void append(Bytes bytes);
  };

  Result<> write_output(Time deadline);

  // These members never change.
  Tasks& tasks_;
  const std::unique_ptr<Stream> inner_;
  // These members change, and exist only in memory.
  Run input_;
  Run output_;   // OpenSSL appends to this buffer, even during a read.
  Run leaving_;  // This buffer must not move while the inner stream is writing it.
  // OpenSSL may write during a read, and read during a write. So while one buffer is lent, it gets
  // a substitute for the other, which stays with the fibers.
  Run* bio_input_ = &input_;
  Run* bio_output_ = &output_;
  Mutex session_lock_;
  bool is_sending_ = false;
  bool ends_after_output_ = false;
  std::optional<Errc> failure_;
  Condition sent_;
};

}  // namespace faultline::tls
