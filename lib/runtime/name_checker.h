// Checks whether a host name resolves now. A connection cannot show that, because it falls back on
// the name's last good address (name_cache.h), which a restarted process does not have.
#pragma once

#include <string>

#include "base/result.h"
#include "runtime/network.h"

namespace faultline {

/// The part of a Network that resolves host names itself.
class NameChecker {
 public:
  virtual ~NameChecker() = default;

  /// Asks the name servers, unless `host` is a numeric address. Suspends for as long as they take.
  /// Errors: unreachable (the detail has the name and the reason), cancelled.
  virtual Result<> check_name(const std::string& host) = 0;
};

/// Like NameChecker::check_name(). Succeeds on a network that resolves no names.
inline Result<> check_name(Network& network, const std::string& host) {
  auto* const checker = dynamic_cast<NameChecker*>(&network);
  return checker != nullptr ? checker->check_name(host) : Result<>();
}

}  // namespace faultline
