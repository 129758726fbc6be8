// One spelling for each IP address, so that a quota for an address finds the peers that have it.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace faultline::quota {

/// IPv4 with dots, also if it is mapped into IPv6. IPv6 as Java prints it: eight groups in lower
/// case, without leading zeros.
/// Returns: nothing if `text` is not an address. A host name is not accepted, since decisions
/// cannot depend on DNS.
std::optional<std::string> canonical_address(std::string_view text);

}  // namespace faultline::quota
