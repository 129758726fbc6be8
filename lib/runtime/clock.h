// The node's clocks. Monotonic time never goes back. Wall time is separate, and may step forwards
// or backwards.
#pragma once

#include "base/time.h"

namespace faultline {

class Clock {
 public:
  virtual ~Clock() = default;

  /// Returns this node's monotonic time. Values from two nodes cannot be compared, and their clocks
  /// run at different rates because of drift.
  virtual Time now() const = 0;
  /// Returns this node's wall time, which may be wrong and may step backwards.
  virtual WallTime wall_now() const = 0;
};

}  // namespace faultline
