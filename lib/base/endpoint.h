// Endpoint: the address of a server.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.h"

namespace faultline {

/// A host name or address, and a port.
struct Endpoint {
  std::string host;
  std::uint16_t port = 0;

  auto operator<=>(const Endpoint&) const = default;
};

/// Returns "host:port". An IPv6 address is put in brackets.
std::string to_string(const Endpoint& endpoint);

/// Parses "host:port" or "[v6]:port". Errors: malformed.
Result<Endpoint> parse_endpoint(std::string_view text);

}  // namespace faultline
