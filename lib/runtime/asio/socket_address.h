// Converts between an Endpoint (a name and a port) and the kernel's socket addresses.
#pragma once

#include <netinet/in.h>
#include <sys/socket.h>

#include <string>
#include <vector>

#include "base/result.h"
#include "runtime/network.h"

namespace faultline {

struct SocketAddress {
  sockaddr_storage storage{};
  socklen_t length = 0;

  const sockaddr* get() const { return reinterpret_cast<const sockaddr*>(&storage); }
};

/// The address of an endpoint whose host is a numeric IPv4 or IPv6 address; empty for a name.
std::vector<SocketAddress> numeric_address(const Endpoint& endpoint);

/// Returns all numeric addresses of a host, in the order in which to try them. Blocks during the
/// name lookup. Errors: unreachable.
Result<std::vector<std::string>> resolve_blocking(const std::string& host);

/// Requires: an IPv4 or IPv6 address.
Endpoint to_endpoint(const sockaddr* address);

}  // namespace faultline
