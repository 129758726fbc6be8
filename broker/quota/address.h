// Normalizes IP addresses, so that a quota matches a peer however the address was written.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace faultline::quota {

/// Formats an IPv4 or IPv4-mapped address in dotted notation. Formats an IPv6 address as Java does:
/// eight groups in lower case, without leading zeros.
/// Returns: nothing if `text` is not an address. A host name is not accepted, since decisions
/// cannot depend on DNS.
std::optional<std::string> canonical_address(std::string_view text);

}  // namespace faultline::quota
