// Finds out which process has made a TCP connection on this machine. All connections on the
// loopback interface come from 127.0.0.1, so their addresses do not say it.
//
// The kernel gives the inode of a socket (sock_diag(7), as `ss` uses it), and /proc/PID/fd lists
// the inodes of a process. Neither needs privileges for the user's own processes.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <set>
#include <vector>

#include "base/result.h"
#include "sim/process/descriptor.h"

namespace faultline::sim::proxy {

struct TcpSocket {
  ino_t inode = 0;  // 0 if its process has closed it.
  std::uint16_t peer_port = 0;
};

/// Returns the inode of the other end of an accepted IPv4 connection, or 0 if that end is closed.
ino_t other_end_of(const process::Descriptor& connection);

/// Returns all established IPv4 connections. Errors: unsupported.
Result<std::vector<TcpSocket>> established_sockets();

/// Returns the inodes of the sockets that a process has open.
std::set<ino_t> sockets_of(pid_t process);

}  // namespace faultline::sim::proxy
