// AsioStream implements a TCP connection.
//
// A read or write is first tried directly on the socket, without blocking, so that bulk transfers
// bypass the reactor. This attempt is skipped if the previous call drained or filled the socket, so
// that request-response traffic wastes no system calls.
//
// TLS runs its large transfers on the threads of a lane, which make only calls that do not block.
// All waiting stays with the reactor. Before a large read, SO_RCVLOWAT lets the kernel collect the
// bytes, so that one hand-over moves them all.
//
// Asio can only cancel all operations of a socket, reads and writes together. An operation that is
// cancelled as a side effect starts again. A socket is closed only after its last operation has
// completed. Otherwise Asio's io_uring service would reuse the bookkeeping of an operation in
// flight for the next socket.
#pragma once

#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/uio.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <memory>
#include <utility>

#include "runtime/asio/asio_endings.h"
#include "runtime/asio/asio_operation.h"
#include "runtime/asio/direct_socket.h"
#include "runtime/asio/file_lane.h"
#include "runtime/asio/posix_error.h"
#include "runtime/asio/socket_address.h"
#include "runtime/network.h"
#include "runtime/sync.h"

namespace faultline::FAULTLINE_REACTOR {

using Tcp = boost::asio::ip::tcp;
// Sockets use the concrete executor type. The default type can hold any executor, which costs time
// at each call.
using Executor = boost::asio::io_context::executor_type;
using Socket = boost::asio::basic_stream_socket<Tcp, Executor>;
using Acceptor = boost::asio::basic_socket_acceptor<Tcp, Executor>;

/// Returns `cancelled` if the call must not begin.
inline Result<> may_suspend() {
  ENSURE(Fiber::current() != nullptr);
  if (Fiber::current()->cancelled()) return Error(Errc::cancelled);
  return {};
}

class AsioStream final : public Stream, private TransferThreads {
 public:
  /// If `transfer_lane` is null, all calls run on the reactor's thread.
  AsioStream(Socket socket, Endpoint local, Endpoint peer, FileLane* transfer_lane)
      : socket_(std::move(socket)),
        local_(std::move(local)),
        peer_(std::move(peer)),
        transfer_lane_(transfer_lane) {
    // If the connection is already broken, the first read reports the error.
    boost::system::error_code ignored;
    socket_.set_option(Tcp::no_delay(true), ignored);
  }

  ~AsioStream() override { ENSURE(operations_ == 0); }

  Result<std::size_t> read_some(MutableBytes buffer, Time deadline) override {
    ENSURE(!buffer.empty());
    TRY(usable());
    if (may_hold_data_) {
      TRY(let_others_run());
      const ssize_t count = receive_now(descriptor(), buffer);
      if (count == 0) return end_of_stream();
      if (count > 0) return note_read(static_cast<std::size_t>(count), buffer.size());
      if (errno != EAGAIN) return broken(errno);
    }

    for (;;) {
      Operation operation;
      socket_.async_receive(boost::asio::buffer(buffer.data(), buffer.size()),
                            operation.callback());
      const Wake why = wait(operation, deadline);
      if (operation.error() && !operation.aborted())
        boost::asio::use_service<Endings>(socket_.get_executor().context()).wait_for_turn(deadline);
      if (closed_) return Error(Errc::closed);
      if (operation.error() == boost::asio::error::eof) return end_of_stream();
      if (!operation.error()) return note_read(operation.bytes(), buffer.size());
      if (!operation.aborted()) return broken(operation.error().value());
      TRY(to_result(why));
    }
  }

  Result<std::size_t> write_some(std::span<const Bytes> pieces, Time deadline) override {
    TRY(usable());
    if (write_ended_) return Error(Errc::closed);
    Gather gather(pieces);
    if (may_be_writable_) {
      TRY(let_others_run());
      const ssize_t count = send_now(descriptor(), gather.message);
      if (count >= 0) return note_written(static_cast<std::size_t>(count), gather.bytes);
      if (errno != EAGAIN) return broken(errno);
    }
    return write_later(gather, deadline);
  }

  Result<> shutdown_write() override {
    TRY(usable());
    write_ended_ = true;
    if (shutdown(descriptor(), SHUT_WR) != 0) return broken(errno);
    return {};
  }

  void reset() override {
    if (closed_) return;
    closed_ = true;
    // With a linger time of zero, closing drops what is queued and sends a reset.
    const linger abort{1, 0};
    setsockopt(descriptor(), SOL_SOCKET, SO_LINGER, &abort, sizeof(abort));
    cancel();
    if (operations_ == 0) close();
  }

  bool peer_has_ended() override {
    pollfd wanted{.fd = descriptor(), .events = POLLRDHUP, .revents = 0};
    return closed_ || broken_ || poll(&wanted, 1, 0) > 0;
  }

  const Endpoint& local() const override { return local_; }
  const Endpoint& peer() const override { return peer_; }
  TransferThreads* transfers() override { return transfer_lane_ != nullptr ? this : nullptr; }

 private:
  // Asio passes at most this many pieces to the kernel at once.
  static constexpr std::size_t pieces_at_once = 64;

  /// The pieces of a write, in the form that sendmsg() takes.
  struct Gather {
    explicit Gather(std::span<const Bytes> pieces) {
      for (const Bytes& piece : pieces) {
        if (piece.empty()) continue;
        vectors[count] = {const_cast<std::uint8_t*>(piece.data()), piece.size()};
        bytes += piece.size();
        if (++count == pieces_at_once) break;
      }
      ENSURE(count > 0);
      message.msg_iov = vectors.data();
      message.msg_iovlen = count;
    }
    Gather(const Gather&) = delete;
    Gather& operator=(const Gather&) = delete;

    std::array<iovec, pieces_at_once> vectors;
    std::size_t count = 0;
    std::size_t bytes = 0;
    msghdr message{};
  };

  /// The pieces in Asio's format: a ConstBufferSequence that is cheap to copy.
  struct BufferRange {
    using value_type = boost::asio::const_buffer;
    using const_iterator = const value_type*;

    const_iterator begin() const { return first; }
    const_iterator end() const { return last; }

    const_iterator first;
    const_iterator last;
  };

  // After this many calls in a row that did not have to wait, other fibers and the reactor run.
  static constexpr unsigned calls_per_turn = 32;
  // A large write counts as one extra call per this many bytes.
  static constexpr std::size_t bytes_per_call = 64 << 10;

  // The kernel enlarges the socket's buffer to hold this much.
  static constexpr std::size_t collected_bytes_max = 1 << 20;

  int descriptor() { return socket_.native_handle(); }

  // Since Linux 4.18, a socket also becomes readable if its window closes before the mark.
  Result<> wait_for_input(std::size_t bytes, Time deadline) override {
    TRY(usable());
    const int wanted = static_cast<int>(std::min(bytes, collected_bytes_max));
    if (int arrived = 0; ioctl(descriptor(), FIONREAD, &arrived) != 0 || arrived >= wanted)
      return {};

    set_low_water_mark(wanted);
    const Result<> ready = wait_until_readable(deadline);
    if (!closed_) set_low_water_mark(1);
    return ready.error() == Errc::timed_out ? Result<>() : ready;
  }

  void set_low_water_mark(int bytes) {
    setsockopt(descriptor(), SOL_SOCKET, SO_RCVLOWAT, &bytes, sizeof(bytes));
  }

  /// A connection that has failed is readable, so that the next call reports the failure.
  Result<> wait_until_readable(Time deadline) {
    for (;;) {
      Operation operation;
      socket_.async_wait(Socket::wait_read, operation.callback());
      const Wake why = wait(operation, deadline);
      if (closed_) return Error(Errc::closed);
      if (!operation.aborted()) return {};
      TRY(to_result(why));
    }
  }

  Result<> run(const std::function<void(SocketCalls&)>& transfer) override {
    TRY(usable());
    DirectSocket socket(descriptor());
    calls_this_turn_ = 0;
    ++operations_;
    perform_borrowing(*transfer_lane_, [&] { transfer(socket); });
    if (socket.has_failed()) broken_ = true;
    if (--operations_ == 0 && closed_) close();
    if (closed_) return Error(Errc::closed);
    return {};
  }

  Result<> usable() const {
    TRY(may_suspend());
    if (closed_) return Error(Errc::closed);
    if (broken_) return Error(Errc::connection_reset, "broken earlier");
    return {};
  }

  Result<> let_others_run() {
    if (++calls_this_turn_ < calls_per_turn) return {};
    calls_this_turn_ = 0;
    TRY(yield());
    return usable();
  }

  Result<std::size_t> write_later(const Gather& gather, Time deadline) {
    std::array<boost::asio::const_buffer, pieces_at_once> buffers;
    for (std::size_t i = 0; i < gather.count; ++i)
      buffers[i] = {gather.vectors[i].iov_base, gather.vectors[i].iov_len};
    for (;;) {
      Operation operation;
      socket_.async_send(BufferRange{buffers.data(), buffers.data() + gather.count},
                         operation.callback());
      const Wake why = wait(operation, deadline);
      if (closed_) return Error(Errc::closed);
      if (!operation.error()) return note_written(operation.bytes(), gather.bytes);
      if (!operation.aborted()) return broken(operation.error().value());
      TRY(to_result(why));
    }
  }

  Wake wait(Operation& operation, Time deadline) {
    calls_this_turn_ = 0;
    ++operations_;
    const Wake why = operation.wait(deadline, [this] { cancel(); });
    if (--operations_ == 0 && closed_) close();
    return why;
  }

  std::size_t note_read(std::size_t count, std::size_t asked) {
    may_hold_data_ = count == asked;
    return count;
  }

  std::size_t note_written(std::size_t count, std::size_t asked) {
    may_be_writable_ = count == asked;
    calls_this_turn_ += static_cast<unsigned>(count / bytes_per_call);
    return count;
  }

  // The kernel reports a reset only once, and then reports a normal end of stream. This class keeps
  // reporting the error.
  Error broken(int number) {
    broken_ = true;
    return stream_error(number);
  }

  // A write may have taken the kernel's one report of a reset, and its fiber may not know that yet.
  // Without our own shutdown, only a failure ends both directions, which poll() keeps reporting.
  Result<std::size_t> end_of_stream() {
    pollfd state{.fd = descriptor(), .events = 0, .revents = 0};
    if (broken_ || (operations_ > 0 && !write_ended_ && poll(&state, 1, 0) > 0))
      return broken(ECONNRESET);
    return std::size_t{0};
  }

  void cancel() {
    boost::system::error_code ignored;
    socket_.cancel(ignored);
  }

  void close() {
    boost::system::error_code ignored;
    socket_.close(ignored);
  }

  // These members never change.
  Socket socket_;
  const Endpoint local_;
  const Endpoint peer_;
  FileLane* const transfer_lane_;
  // These members change, and exist only in memory.
  bool closed_ = false;
  bool broken_ = false;
  bool write_ended_ = false;
  bool may_hold_data_ = true;
  bool may_be_writable_ = true;
  unsigned calls_this_turn_ = 0;
  unsigned operations_ = 0;  // The number of operations in flight.
};

}  // namespace faultline::FAULTLINE_REACTOR
