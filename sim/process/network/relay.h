// Relay: the fibers that copy bytes between sockets of the real kernel and streams of the simulated
// network.
//
// The fibers cannot wait in the kernel. So their owner polls their files, with add_waits() and
// wake().
#pragma once

#include <poll.h>
#include <sys/socket.h>

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "runtime/env.h"
#include "runtime/sync.h"
#include "runtime/tcp_control.h"
#include "sim/process/descriptor.h"

namespace faultline::sim::process {

inline constexpr Duration connect_timeout = 127s;  // This matches Linux with its six retries.
inline constexpr int without_waiting = MSG_DONTWAIT | MSG_NOSIGNAL;

/// The supervisor's side of one connection.
struct RelayedSocket {
  /// Returns whether Linux would have the socket in the state CLOSE.
  bool is_over() const { return is_broken || (has_peer_ended && has_shut_down_writing); }
  /// After a shutdown in both directions, `far_end` does not show when the program closes `file`.
  void watch_for_close(const Descriptor& file);

  /// The peer of the program's socket. It is closed when no more data can pass.
  Descriptor far_end{};
  int error = 0;                 // The program gets this errno once.
  bool resets_on_close = false;  // Whether SO_LINGER is set with a timeout of zero.
  bool has_shut_down_reading = false;
  bool has_shut_down_writing = false;
  bool has_peer_ended = false;  // The peer's end of stream has arrived.
  bool is_broken = false;
  /// TCP goes on receiving after SHUT_RD, but a Unix socket does not.
  std::string late_bytes{};
  std::shared_ptr<Event> late_bytes_read{};  // The relay's fiber shares it while it waits.
  Descriptor close_watch{};                  // An epoll set: see watch_for_close().
  std::optional<TcpTimers> timers{};
  TcpControl* control = nullptr;  // It is set while the relay carries a simulated stream.
};

class Relay {
 public:
  /// `changed` is notified when a socket may have become ready for the program.
  Relay(Env& env, Condition& changed) : env_(env), changed_(changed), fibers_(env.tasks) {}

  template <class Body>
  void spawn(Body&& body) {
    fibers_.spawn("relay", std::forward<Body>(body));
  }
  /// Closes all connections, and waits until their fibers have ended.
  void close() {
    fibers_.cancel();
    fibers_.join();
  }

  // Call the next two functions only on a fiber started by spawn(). Both suspend.
  /// Copies bytes in both directions until the program closes its end or the connection breaks.
  /// `on_break` is called once `socket.error` is set.
  void carry(RelayedSocket& socket, Stream& stream, const std::function<void()>& on_break = {});
  /// Waits for `events` on the file or, if `events` is 0, until both directions have ended. Errors:
  /// cancelled.
  Result<> await(const Descriptor& file, short events);

  /// Reports that a fiber has changed a file that the program may be waiting for.
  void notify() {
    ++changes_;
    changed_.notify_all();
  }
  std::uint64_t changes() const { return changes_; }

  /// Appends the files for which fibers wait. wake() takes the same entries after a poll().
  void add_waits(std::vector<pollfd>& files) const;
  void wake(std::span<const pollfd> files);

 private:
  struct FiberWait {
    pollfd file;
    Event ready{};
  };

  Result<> copy_inwards(RelayedSocket& socket, Stream& stream);
  Result<> keep_late_bytes(RelayedSocket& socket, Stream& stream, Bytes bytes);
  Result<> await_close(RelayedSocket& socket);
  Result<> copy_outwards(RelayedSocket& socket, Stream& stream);

  Env& env_;
  Condition& changed_;
  std::uint64_t changes_ = 0;
  std::vector<std::shared_ptr<FiberWait>> waits_;
  TaskGroup fibers_;
};

}  // namespace faultline::sim::process
