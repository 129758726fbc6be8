// Finds unused ports on the loopback interface.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <set>

#include "base/result.h"

namespace faultline::sim::proxy {

class FreePorts {
 public:
  /// Treats `ports` as in use, even if no process listens on them at present.
  void leave_out(std::initializer_list<std::uint16_t> ports) { taken_.insert(ports); }
  /// Another process may still take the port before it is used. Errors: io_error.
  Result<std::uint16_t> next();

 private:
  std::set<std::uint16_t> taken_;  // This set includes the ports that next() has returned.
};

}  // namespace faultline::sim::proxy
