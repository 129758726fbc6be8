// A member's jump to the end of a partition (auto.offset.reset=latest). The polls alone cannot tell
// it from a broker that withholds records, so the client reports it.
#pragma once

#include <cstdint>
#include <string>

#include "base/time.h"
#include "checkers/history.h"

namespace faultline::checkers {

struct ResetToEnd {
  std::string group{};
  std::int32_t process = 0;
  PartitionIndex partition{};
  /// The position that the log did not have, or no_offset if the group had no committed offset.
  std::int64_t from = 0;
  std::int64_t to = 0;
  Time at{};
};

}  // namespace faultline::checkers
