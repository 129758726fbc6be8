// A Subnet is an IP address or a CIDR range. ACLs use subnets to name hosts.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace faultline {

struct Subnet {
  std::array<std::uint8_t, 16> address{};
  std::size_t address_bits = 0;  // An IPv4 address has 32 bits, and an IPv6 address has 128.
  std::size_t prefix_bits = 0;

  /// Returns whether the address of `host` is in this range. IPv4 and IPv6 never match each other.
  bool contains(const Subnet& host) const;
};

/// Parses "10.0.0.1", "10.0.0.0/8" or "fd00::/8". Returns: nothing for any other text.
std::optional<Subnet> parse_subnet(std::string_view text);

}  // namespace faultline
