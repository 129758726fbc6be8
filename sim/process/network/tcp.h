// Tcp emulates the TCP sockets of a supervised program, following tcp(7).
//
// The kernel's TCP uses real-time timers. So the program instead gets one end of a Unix socket
// pair, which delivers data at once and supports read, write, poll and epoll unchanged. To make
// that end unwritable, the supervisor fills its send buffer with padding ("filling"). The behaviour
// of the other end depends on the state:
//
//   closed      It is idle.
//   listening   It sends a byte when a connection waits. Unread filling keeps the program's end
//               from being writable.
//   connecting  The same filling stays until the simulated network has responded.
//   connected   The Relay copies between it and a stream. If the listener is the program's own,
//               accept() returns that end itself.
//   failed      It is closed with the filling unread, so the program polls an error.
//
// A real TCP socket, which never connects, holds the options and the port. So Linux itself
// validates both.
#pragma once

#include <sys/epoll.h>

#include <deque>
#include <map>
#include <memory>
#include <span>
#include <vector>

#include "sim/process/container/container.h"
#include "sim/process/network/relay.h"
#include "sim/process/network/socket_calls.h"

namespace faultline::sim::process {

/// The kernel doubles this size. A Unix socket is not writable while more than a quarter of the
/// doubled size is unread.
inline constexpr int send_buffer_bytes = 100 * 1024;

struct TcpSocket : RelayedSocket {
  enum class State : std::uint8_t { closed, listening, connecting, connected, failed };

  /// A connection that waits to be accepted.
  struct Pending {
    Descriptor file;
    SocketAddress peer;
  };
  /// For a connection between two sockets of the program, the state of one end that its peer can
  /// see.
  struct LocalEnd {
    bool resets_on_close = false;
    bool has_sent_reset = false;
  };

  /// Returns whether this listener accepts a connection to `destination`.
  bool accepts(const SocketAddress& destination) const;
  void reset_on_close(bool resets) {
    resets_on_close = resets;
    if (own_end) own_end->resets_on_close = resets;
  }

  void fail_connect(int connect_error) {
    state = State::failed;
    error = connect_error;
    far_end = {};
  }
  /// Returns the timers that `options` ask for.
  TcpTimers wanted_timers() const;

  ino_t inode = 0;  // Of the program's end.
  int family = AF_INET;
  State state = State::closed;
  /// If set, the next connect() reports the earlier attempt's success.
  bool has_unreported_connect = false;
  SocketAddress local{};
  SocketAddress peer{};
  Descriptor real{};  // The real TCP socket, created on first use.
  /// The options that accepted connections inherit, keyed by level and name.
  std::map<std::pair<int, int>, std::string> options;
  std::deque<Pending> backlog;
  std::shared_ptr<LocalEnd> own_end;
  std::shared_ptr<LocalEnd> peer_end;
};

/// All that a program can have done to a socket that has no address yet.
struct UnconnectedSocket {
  int family = AF_INET;
  std::map<std::pair<int, int>, std::string> options{};
  bool resets_on_close = false;
};

class Tcp {
 public:
  /// Fibers share a socket, because they go on sending after the program has closed it.
  using Socket = std::shared_ptr<TcpSocket>;

  Tcp(Env& env, Container& container, Relay& relay);

  /// Returns: nullptr if the file is not a TCP socket.
  Socket find(const struct stat& status) const;

  // --- tcp.cc. A `long` is a system call's result; `file` is the program's end. ---
  long open(Thread& thread, int family, int flags);
  long open_like(Thread& thread, const UnconnectedSocket& original);
  long bind(Thread& thread, TcpSocket& socket, const RawAddress& address);
  Outcome connect(Thread& thread, const Socket& socket, int number, Descriptor file,
                  const RawAddress& address);

  // --- tcp_endings.cc ---
  Outcome shutdown(TcpSocket& socket, const Descriptor& file, int how);
  /// These two functions return nothing if the transfer should proceed.
  static std::optional<long> before_receive(const Thread& thread, TcpSocket& socket,
                                            const Descriptor& file, const Message& message);
  static std::optional<Outcome> before_send(Thread& thread, TcpSocket& socket,
                                            const Descriptor& file, const Message& message);
  /// The Unix socket does not poll the error of a broken connection, so these three add it.
  bool has_error(const Descriptor& file) const;
  bool has_errors();
  /// `events` have come from the epoll set `set`.
  void add_errors(const Descriptor& set, std::span<epoll_event> events) const;

  // --- tcp_listeners.cc ---
  long listen(Thread& thread, const Socket& socket, const Descriptor& file);
  Outcome accept(Thread& thread, TcpSocket& listener, int number, Descriptor file, Address peer,
                 Address peer_size, int flags);
  bool listens(std::uint16_t port) const { return ports_.contains(port); }
  /// See Inspector::connect().
  Result<Descriptor> connect_from_outside(std::uint16_t port);

  // --- tcp_options.cc ---
  static Outcome get_option(Thread& thread, TcpSocket& socket, const Descriptor& file, int level,
                            int name, Address value, Address size);
  static Outcome set_option(Thread& thread, TcpSocket& socket, int level, int name, Region value);

 private:
  /// The listeners of one port share a listener of the simulated network.
  struct Port {
    std::vector<Socket> listeners;
    std::shared_ptr<Listener> simulated;
    std::size_t connections = 0;
  };

  Socket add_socket(const Descriptor& file, int family);
  void forget_closed_sockets();
  long renew(Thread& thread, TcpSocket& socket, int number, const Descriptor& file);
  long begin_connect(const Socket& socket, const Descriptor& file, const RawAddress& address);
  void dial(const Socket& socket, const Endpoint& peer);
  void carry(const Socket& socket, Stream& stream);
  static int take_error(TcpSocket& socket, const Descriptor& file);
  static void fill(const Descriptor& file);
  static void drain(const Descriptor& file);
  static void set_send_buffer(const Descriptor& file);

  void close_listeners();
  void open_port(std::uint16_t number);
  TcpSocket* choose_listener(const SocketAddress& destination);
  void take_stream(std::unique_ptr<Stream> stream);
  Socket enqueue(TcpSocket& listener, Descriptor file, const SocketAddress& local,
                 const SocketAddress& peer);

  /// Creates `socket.real`. Returns: 0 or -errno.
  static long make_real(Thread& thread, TcpSocket& socket);

  // These members never change.
  Env& env_;
  Container& container_;
  const MachineOptions& machine_;
  Relay& relay_;
  /// This epoll set has the program's ends. The kernel removes each when it is closed.
  const Descriptor open_files_;
  // These members change, and exist only in memory.
  std::map<ino_t, Socket> sockets_;  // The sockets, keyed by the inode of the program's end.
  std::size_t sockets_before_cleanup_ = 0;
  std::vector<Socket> broken_;  // These may have an error that the program has not taken.
  std::uint64_t error_checks_ = 0;
  std::map<std::uint16_t, Port> ports_;
  EphemeralPorts ephemeral_;
};

}  // namespace faultline::sim::process
