// Parses "HOST[:PORT],...[/CHROOT]", the connect string of ZooKeeper's clients.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/endpoint.h"

namespace faultline::zookeeper {

struct ConnectString {
  std::vector<Endpoint> servers;  // There is at least one.
  std::string chroot;             // It is empty for the root.
};

/// Errors: invalid_argument.
Result<ConnectString> parse_connect_string(std::string_view text);

}  // namespace faultline::zookeeper
