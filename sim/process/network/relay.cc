#include "sim/process/network/relay.h"

#include <linux/sockios.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <fstream>
#include <iterator>

namespace faultline::sim::process {
namespace {

constexpr std::size_t copied_bytes = 16 * 1024;

constexpr std::size_t late_bytes_max = 128 * 1024;

// The errors are those of tcp_reset() and tcp_write_err() in Linux.
void break_socket(RelayedSocket& socket) {
  const TcpBreak kind =
      socket.control != nullptr ? socket.control->kind_of_break() : TcpBreak::reset;
  if (kind == TcpBreak::reset_after_end) socket.has_peer_ended = true;
  if (!socket.is_over()) socket.error = socket.has_peer_ended ? EPIPE : ECONNRESET;
  if (kind == TcpBreak::timeout) socket.error = ETIMEDOUT;
  socket.is_broken = true;

  // Unsent bytes would keep the program's end from being writable, and give it a second error.
  ::shutdown(socket.far_end.number(), SHUT_RDWR);
  std::array<char, 4096> unsent;
  while (::recv(socket.far_end.number(), unsent.data(), unsent.size(), without_waiting) > 0) {
  }
}

/// Lends the stream's control to the socket. A kill ends this by unwinding the fiber, and the
/// kernel then closes the socket as the program would.
class LentControl {
 public:
  LentControl(RelayedSocket& socket, Stream& stream) : socket_(socket) {
    if (socket.timers) socket.control = tcp_control_of(stream);
    if (socket.control != nullptr) socket.control->set_timers(*socket.timers);
  }
  ~LentControl() {
    TcpControl* const control = std::exchange(socket_.control, nullptr);
    if (control == nullptr || !socket_.far_end || socket_.is_over()) return;
    int unread = 0;
    ::ioctl(socket_.far_end.number(), SIOCOUTQ, &unread);
    if (unread > 0 || socket_.resets_on_close || !socket_.late_bytes.empty())
      control->reset_at_close();
  }
  LentControl(const LentControl&) = delete;
  LentControl& operator=(const LentControl&) = delete;

 private:
  RelayedSocket& socket_;
};

}  // namespace

// The kernel wakes the set at each change of `far_end`, and removes `file` from it when it is
// closed.
void RelayedSocket::watch_for_close(const Descriptor& file) {
  if (close_watch || control == nullptr) return;
  close_watch = Descriptor(::epoll_create1(EPOLL_CLOEXEC));
  for (const Descriptor* watched : {&file, &std::as_const(far_end)}) {
    epoll_event entry{EPOLLET, {}};
    ::epoll_ctl(close_watch.number(), EPOLL_CTL_ADD, watched->number(), &entry);
  }
}

void Relay::carry(RelayedSocket& socket, Stream& stream, const std::function<void()>& on_break) {
  const LentControl lent(socket, stream);
  const auto check = [&](const Result<>& copied) {
    if (!copied && copied.error() != Errc::cancelled && !socket.is_broken) {
      break_socket(socket);
      if (on_break) on_break();
    }
    notify();
  };

  {
    TaskGroup inwards(env_.tasks);
    inwards.spawn("inwards", [&] {
      check(copy_inwards(socket, stream));
      const bool may_break = socket.has_peer_ended && socket.control != nullptr;
      if (may_break && socket.control->await_break()) check(Error(Errc::connection_reset));
    });
    check(copy_outwards(socket, stream));

    // The Unix socket has an error if the program has closed its end with unread data.
    if (await_close(socket) && !socket.is_over() &&
        (socket.far_end.socket_option(SOL_SOCKET, SO_ERROR) != 0 || socket.resets_on_close ||
         !socket.late_bytes.empty())) {
      socket.is_broken = true;
      stream.reset();
    }
  }
  socket.close_watch = {};
  socket.far_end = {};
  notify();
}

// Also returns when the connection is over.
Result<> Relay::await_close(RelayedSocket& socket) {
  TRY(await(socket.far_end, 0));
  while (socket.close_watch && !socket.is_over()) {
    std::array<epoll_event, 2> events;
    ::epoll_wait(socket.close_watch.number(), events.data(), 2, 0);

    std::ifstream entries("/proc/self/fdinfo/" + std::to_string(socket.close_watch.number()));
    using Words = std::istream_iterator<std::string>;
    if (std::count(Words(entries), Words(), "tfd:") < 2) break;
    entries.close();
    TRY(await(socket.close_watch, POLLIN));
  }
  return {};
}

Result<> Relay::copy_inwards(RelayedSocket& socket, Stream& stream) {
  std::vector<std::uint8_t> buffer(copied_bytes);
  while (const std::size_t count = TRY(stream.read_some(buffer, no_deadline))) {
    for (Bytes rest(buffer.data(), count); !rest.empty();) {
      if (socket.has_shut_down_reading) {
        TRY(keep_late_bytes(socket, stream, rest));
        break;
      }
      const ssize_t sent =
          ::send(socket.far_end.number(), rest.data(), rest.size(), without_waiting);
      if (sent < 0 && errno != EAGAIN) return {};  // The program has closed its socket.
      if (sent < 0) TRY(await(socket.far_end, POLLOUT));
      if (sent > 0) rest = rest.subspan(static_cast<std::size_t>(sent));
      notify();
    }
  }
  socket.has_peer_ended = true;
  ::shutdown(socket.far_end.number(), SHUT_WR);
  return {};
}

// After a shutdown in both directions, Linux takes more data for an error of the peer.
Result<> Relay::keep_late_bytes(RelayedSocket& socket, Stream& stream, Bytes bytes) {
  if (socket.has_shut_down_writing) {
    stream.reset();
    return Error(Errc::connection_reset);
  }

  socket.late_bytes += as_text(bytes);
  while (socket.late_bytes.size() >= late_bytes_max) {
    const auto read = socket.late_bytes_read = std::make_shared<Event>();
    TRY(read->wait());
  }
  return {};
}

Result<> Relay::copy_outwards(RelayedSocket& socket, Stream& stream) {
  std::vector<std::uint8_t> buffer(copied_bytes);
  for (;;) {
    TRY(await(socket.far_end, POLLIN));
    const ssize_t count =
        ::recv(socket.far_end.number(), buffer.data(), buffer.size(), without_waiting);
    if (count < 0 && errno == EAGAIN) continue;

    // An error means that the program has closed its socket with unread data. TCP sends a reset
    // then.
    const bool is_closed =
        count == 0 && !socket.has_shut_down_writing && socket.far_end.is_ready(0);
    const bool is_abortive_close =
        count < 0 || (is_closed && (socket.resets_on_close || !socket.late_bytes.empty()));
    if (is_abortive_close) {
      if (socket.has_shut_down_writing) std::ignore = stream.shutdown_write();
      if (!socket.is_over()) stream.reset();
      socket.is_broken = true;
      return {};
    }
    if (count == 0) return stream.shutdown_write();

    notify();  // The program may wait for space.
    TRY(write_all(stream, Bytes(buffer.data(), static_cast<std::size_t>(count)), no_deadline));
  }
}

Result<> Relay::await(const Descriptor& file, short events) {
  if (file.is_ready(events)) return {};
  const auto wait = std::make_shared<FiberWait>();
  wait->file = {file.number(), events, 0};
  waits_.push_back(wait);
  Result<> woken = wait->ready.wait();
  std::erase(waits_, wait);
  return woken;
}

void Relay::add_waits(std::vector<pollfd>& files) const {
  for (const std::shared_ptr<FiberWait>& wait : waits_) files.push_back(wait->file);
}

void Relay::wake(std::span<const pollfd> files) {
  for (std::size_t i = 0; i < files.size(); ++i) {
    if (files[i].revents != 0) waits_[i]->ready.set();
  }
  std::erase_if(waits_,
                [](const std::shared_ptr<FiberWait>& wait) { return wait->ready.is_set(); });
}

}  // namespace faultline::sim::process
