#include "app/cli/debug/debugger_link.h"

#include <fmt/format.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstring>
#include <fstream>
#include <optional>
#include <sstream>

namespace faultline::cli {
namespace {

// TCP has no SO_PEERCRED, so this looks for the peer's socket in the tables of proc_net(5). A
// client with an IPv6 socket has a mapped address there.
std::optional<uid_t> owner_of(const sockaddr_in& client, std::uint16_t server_port) {
  const std::string own =
      fmt::format("{:08X}:{:04X}", client.sin_addr.s_addr, ntohs(client.sin_port));
  const std::string server = fmt::format("{:08X}:{:04X}", htonl(INADDR_LOOPBACK), server_port);
  const std::string mapped = fmt::format("{:024X}", htonl(0xffff));

  for (const auto& [table, prefix] :
       {std::pair("/proc/net/tcp", std::string()), {"/proc/net/tcp6", mapped}}) {
    std::ifstream lines(table);
    for (std::string line; std::getline(lines, line);) {
      std::istringstream row(line);
      std::string local;
      std::string remote;
      std::string other;
      uid_t owner = 0;
      ino_t inode = 0;
      row >> other >> local >> remote >> other >> other >> other >> other >> owner >> other >>
          inode;
      // A socket that was closed has no inode, and is listed as root's.
      if (row && local == prefix + own && remote == prefix + server && inode != 0) return owner;
    }
  }
  return std::nullopt;
}

}  // namespace

Result<DebuggerPort> DebuggerPort::open(std::uint16_t port) {
  const sockaddr_in address{AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {}};
  constexpr int on = 1;
  DebuggerPort opened;
  opened.listener_ = Descriptor(::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  const int listener = opened.listener_.number();
  ::setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  ::setsockopt(listener, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  if (::bind(listener, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0 &&
      ::listen(listener, 1) == 0)
    return opened;
  return Error(Errc::address_in_use,
               fmt::format("Cannot listen on 127.0.0.1:{}: {}. Give another port to `attach`.",
                           port, std::strerror(errno)));
}

std::uint16_t DebuggerPort::number() const {
  sockaddr_in address{};
  socklen_t size = sizeof address;
  ::getsockname(listener_.number(), reinterpret_cast<sockaddr*>(&address), &size);
  return ntohs(address.sin_port);
}

Result<Descriptor> DebuggerPort::accept() const {
  sockaddr_in client{};
  socklen_t size = sizeof client;
  Descriptor connection(
      ::accept4(listener_.number(), reinterpret_cast<sockaddr*>(&client), &size, SOCK_CLOEXEC));
  const std::optional<uid_t> owner = connection ? owner_of(client, number()) : std::nullopt;
  if (!owner) return Error(Errc::io_error, "A connection was closed at once.");
  if (owner != ::geteuid())
    return Error(Errc::connection_refused, "Refused a connection that is not of your user.");
  return connection;
}

Result<bool> DebuggerLink::pump() {
  const bool has_sent = TRY(copy(debugger_, program_));
  return TRY(copy(program_, debugger_)) || has_sent;
}

// The next bytes are read only when the last ones have been sent.
Result<bool> DebuggerLink::copy(End& from, End& to) {
  constexpr int flags = MSG_DONTWAIT | MSG_NOSIGNAL;
  const bool is_from_debugger = &from == &debugger_;
  const auto closed = [this](const End& end) {
    return Error(Errc::connection_reset,
                 &end == &debugger_ ? "it has closed its connection"
                                    : "the program has ended, or has closed the connection");
  };

  for (bool has_moved = false;; has_moved = true) {
    if (to.unsent.empty()) {
      char block[64 << 10];
      const ssize_t count = ::recv(from.file.number(), block, sizeof block, flags);
      if (count < 0 && errno == EAGAIN) return has_moved;
      if (count <= 0) return closed(from);
      to.unsent.assign(block, static_cast<std::size_t>(count));
      TRY(is_from_debugger ? wire_->read_from_debugger(to.unsent)
                           : wire_->read_from_program(to.unsent));
    }

    const ssize_t sent = ::send(to.file.number(), to.unsent.data(), to.unsent.size(), flags);
    if (sent < 0 && errno == EAGAIN) return has_moved;
    if (sent < 0) return closed(to);
    to.unsent.erase(0, static_cast<std::size_t>(sent));
  }
}

void DebuggerLink::close() const { ::shutdown(program_.file.number(), SHUT_RDWR); }

void DebuggerLink::add_waits(std::vector<pollfd>& files) const {
  for (const auto& [from, to] : {std::pair(&debugger_, &program_), {&program_, &debugger_}}) {
    files.push_back(to->unsent.empty() ? pollfd{from->file.number(), POLLIN, 0}
                                       : pollfd{to->file.number(), POLLOUT, 0});
  }
}

}  // namespace faultline::cli
