// The counters of the ZooKeeper-compatible service and its client that buggify begins near their
// limits (base/counter.h).
#pragma once

#include "base/counter.h"

namespace faultline::counters {

inline constexpr Counter xid{"xid", INT32_MAX, 20};
inline constexpr Counter zxid{"zxid", UINT32_MAX, 100};
// A version wraps to INT32_MIN, and later has to skip -1.
inline constexpr Counter version_before_wrap{"version of a znode", INT32_MAX, 3};
inline constexpr Counter version_before_any{"negative version of a znode", -2, 3};

}  // namespace faultline::counters
