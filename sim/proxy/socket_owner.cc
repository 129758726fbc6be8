#include "sim/proxy/socket_owner.h"

#include <arpa/inet.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/tcp.h>

#include <cerrno>
#include <cstring>
#include <filesystem>

namespace faultline::sim::proxy {
namespace {

Error no_socket_table(int error) {
  return {Errc::unsupported,
          std::string("the kernel does not list its TCP sockets (the module tcp_diag): ") +
              std::strerror(error)};
}

/// Asks for the socket with this `id`, or for all established ones if `id` is null.
Result<std::vector<TcpSocket>> ask_kernel(const inet_diag_sockid* id) {
  struct {
    nlmsghdr header;
    inet_diag_req_v2 body;
  } request{};
  request.header.nlmsg_len = sizeof request;
  request.header.nlmsg_type = SOCK_DIAG_BY_FAMILY;
  request.header.nlmsg_flags = id != nullptr ? NLM_F_REQUEST : NLM_F_REQUEST | NLM_F_DUMP;
  request.body.sdiag_family = AF_INET;
  request.body.sdiag_protocol = IPPROTO_TCP;
  request.body.idiag_states = 1u << TCP_ESTABLISHED;
  if (id != nullptr) request.body.id = *id;

  const process::Descriptor link(
      ::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG));
  if (!link || ::send(link.number(), &request, sizeof request, 0) < 0)
    return no_socket_table(errno);

  std::vector<TcpSocket> sockets;
  std::vector<char> buffer(32 * 1024);
  for (;;) {
    const ssize_t count =
        TEMP_FAILURE_RETRY(::recv(link.number(), buffer.data(), buffer.size(), 0));
    if (count <= 0) return no_socket_table(errno);

    nlmsghdr header{};
    for (std::size_t at = 0; at < static_cast<std::size_t>(count);
         at += NLMSG_ALIGN(header.nlmsg_len)) {
      std::memcpy(&header, &buffer[at], sizeof header);
      const char* const body = &buffer[at + sizeof header];
      if (header.nlmsg_type == NLMSG_DONE || header.nlmsg_type == NLMSG_ERROR) {
        int error = 0;
        std::memcpy(&error, body, sizeof error);
        if (error < 0) return no_socket_table(-error);
        return sockets;
      }

      inet_diag_msg socket{};
      std::memcpy(&socket, body, sizeof socket);
      sockets.push_back({socket.idiag_inode, ntohs(socket.id.idiag_dport)});
      if (id != nullptr) return sockets;
    }
  }
}

}  // namespace

ino_t other_end_of(const process::Descriptor& connection) {
  sockaddr_in own{};
  sockaddr_in other{};
  socklen_t size = sizeof own;
  if (::getsockname(connection.number(), reinterpret_cast<sockaddr*>(&own), &size) != 0 ||
      ::getpeername(connection.number(), reinterpret_cast<sockaddr*>(&other), &size) != 0)
    return 0;

  const inet_diag_sockid id{.idiag_sport = other.sin_port,
                            .idiag_dport = own.sin_port,
                            .idiag_src = {other.sin_addr.s_addr},
                            .idiag_dst = {own.sin_addr.s_addr},
                            .idiag_if = 0,
                            .idiag_cookie = {INET_DIAG_NOCOOKIE, INET_DIAG_NOCOOKIE}};
  const Result<std::vector<TcpSocket>> found = ask_kernel(&id);
  return found && !found->empty() ? found->front().inode : 0;
}

Result<std::vector<TcpSocket>> established_sockets() { return ask_kernel(nullptr); }

std::set<ino_t> sockets_of(pid_t process) {
  std::set<ino_t> inodes;
  std::error_code error;
  std::filesystem::directory_iterator file("/proc/" + std::to_string(process) + "/fd", error);
  for (; !error && file != std::filesystem::directory_iterator(); file.increment(error)) {
    struct stat status{};
    if (::stat(file->path().c_str(), &status) == 0 && S_ISSOCK(status.st_mode))
      inodes.insert(status.st_ino);
  }
  return inodes;
}

}  // namespace faultline::sim::proxy
