#include "base/subnet.h"

#include <arpa/inet.h>

#include <bit>
#include <string>

#include "base/endian.h"
#include "base/text.h"

namespace faultline {

bool Subnet::contains(const Subnet& host) const {
  const auto differing = [&](std::size_t byte) {
    return load_be<std::uint64_t>(&address[byte]) ^ load_be<std::uint64_t>(&host.address[byte]);
  };
  const int equal_bits =
      differing(0) != 0 ? std::countl_zero(differing(0)) : 64 + std::countl_zero(differing(8));
  return address_bits == host.address_bits && static_cast<std::size_t>(equal_bits) >= prefix_bits;
}

std::optional<Subnet> parse_subnet(std::string_view text) {
  constexpr std::size_t text_bytes_max = 64;
  if (text.size() > text_bytes_max) return std::nullopt;

  const std::size_t slash = text.find('/');
  const bool is_v6 = text.find(':') != std::string_view::npos;
  const std::string address(text.substr(0, slash));
  Subnet subnet;
  if (inet_pton(is_v6 ? AF_INET6 : AF_INET, address.c_str(), subnet.address.data()) != 1)
    return std::nullopt;

  subnet.prefix_bits = subnet.address_bits = is_v6 ? 128 : 32;
  if (slash == std::string_view::npos) return subnet;
  subnet.prefix_bits = integer_value<std::size_t>(text.substr(slash + 1)).value_or(SIZE_MAX);
  return subnet.prefix_bits <= subnet.address_bits ? std::optional(subnet) : std::nullopt;
}

}  // namespace faultline
