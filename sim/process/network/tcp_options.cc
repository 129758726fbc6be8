// The options of TCP sockets. Linux checks and stores them. Timeouts, keep-alive, SO_LINGER and the
// options about addresses have an effect, but the simulated network has no use for the others.
#include <netinet/tcp.h>

#include <algorithm>
#include <cstring>

#include "sim/process/network/tcp.h"

namespace faultline::sim::process {
namespace {

constexpr std::size_t option_bytes_max = 1024;

// These options are applied to the program's end of the socket pair.
bool is_option_of_pair(int level, int name) {
  return level == SOL_SOCKET &&
         (name == SO_RCVTIMEO || name == SO_SNDTIMEO || name == SO_OOBINLINE || name == SO_TYPE);
}

// The values of these options contain the program's pointers or descriptors, which are meaningless
// in the supervisor.
bool has_references(int level, int name) {
  if (level == IPPROTO_TCP) return name == TCP_ULP || name == TCP_ZEROCOPY_RECEIVE;
  return level == SOL_SOCKET &&
         (name == SO_ATTACH_FILTER || (name >= SO_ATTACH_BPF && name <= SO_ATTACH_REUSEPORT_EBPF));
}

long apply_option(const Descriptor& socket, int level, int name, const std::string& value) {
  return ::setsockopt(socket.number(), level, name, value.data(),
                      static_cast<socklen_t>(value.size())) == 0
             ? 0
             : -errno;
}

}  // namespace

// The defaults do not come from the real kernel, whose settings may differ between machines.
TcpTimers TcpSocket::wanted_timers() const {
  const auto given = [this](int level, int name) {
    int value = 0;
    const auto found = options.find({level, name});
    if (found != options.end() && found->second.size() >= sizeof value)
      std::memcpy(&value, found->second.data(), sizeof value);
    return value;
  };

  TcpTimers wanted{.keeps_alive = given(SOL_SOCKET, SO_KEEPALIVE) != 0,
                   .user_timeout = given(IPPROTO_TCP, TCP_USER_TIMEOUT) * 1ms};
  if (const int seconds = given(IPPROTO_TCP, TCP_KEEPIDLE)) wanted.idle = seconds * 1s;
  if (const int seconds = given(IPPROTO_TCP, TCP_KEEPINTVL)) wanted.interval = seconds * 1s;
  if (const int count = given(IPPROTO_TCP, TCP_KEEPCNT)) wanted.probes = count;
  return wanted;
}

// The thread makes the socket, so that it belongs to the container's network.
long Tcp::make_real(Thread& thread, TcpSocket& socket) {
  if (socket.real) return 0;
  const long number = thread.tracee.call(SYS_socket, socket.family, SOCK_STREAM);
  if (number < 0) return number;
  socket.real = thread.process->borrow(number);
  thread.tracee.call(SYS_close, number);

  for (const auto& [key, value] : socket.options)
    apply_option(socket.real, key.first, key.second, value);
  return socket.real ? 0 : -ENFILE;
}

Outcome Tcp::set_option(Thread& thread, TcpSocket& socket, int level, int name, Region value) {
  if (is_option_of_pair(level, name)) return Native{};
  if (has_references(level, name)) return -ENOPROTOOPT;
  const std::optional<std::string> bytes = thread.tracee.gather({&value, 1}, option_bytes_max);
  if (!bytes) return -EFAULT;
  if (const long error = make_real(thread, socket)) return error;
  if (const long error = apply_option(socket.real, level, name, *bytes)) return error;

  socket.options[{level, name}] = *bytes;
  if (socket.control != nullptr) socket.control->set_timers(socket.wanted_timers());
  if (level == SOL_SOCKET && name == SO_LINGER) {
    const linger given = thread.tracee.get<linger>(value.address).value_or(linger{});
    socket.reset_on_close(given.l_onoff != 0 && given.l_linger == 0);
  }
  return 0;
}

Outcome Tcp::get_option(Thread& thread, TcpSocket& socket, const Descriptor& file, int level,
                        int name, Address value, Address size) {
  if (is_option_of_pair(level, name)) return Native{};
  if (has_references(level, name)) return -ENOPROTOOPT;
  if (level == SOL_SOCKET && name == SO_ERROR) {
    const int error = take_error(socket, file);
    return put_sized(thread.tracee, value, size,
                     {reinterpret_cast<const char*>(&error), sizeof error});
  }

  if (const long error = make_real(thread, socket)) return error;
  char bytes[option_bytes_max]{};
  socklen_t length =
      std::min<socklen_t>(thread.tracee.get<socklen_t>(size).value_or(0), sizeof bytes);
  if (::getsockopt(socket.real.number(), level, name, bytes, &length) != 0) return -errno;

  // Only the first member of tcp_info, the state, is reported. The others depend on the real clock.
  if (level == IPPROTO_TCP && name == TCP_INFO) {
    std::memset(bytes + 1, 0, sizeof bytes - 1);
    if (socket.state == TcpSocket::State::connecting) bytes[0] = TCP_SYN_SENT;
    if (socket.state == TcpSocket::State::connected)
      bytes[0] = file.is_ready(POLLRDHUP) ? TCP_CLOSE_WAIT : TCP_ESTABLISHED;
    if (socket.is_over()) bytes[0] = TCP_CLOSE;
  }
  return put_sized(thread.tracee, value, size, {bytes, length});
}

}  // namespace faultline::sim::process
