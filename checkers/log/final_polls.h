// Finds the partitions that the final polls of a history have polled, for polls that state no end
// offset.
//
// A poll that returns nothing from a partition says something about that partition only if the
// consumer asked for it. That is the case if the consumer was assigned or subscribed to the
// partition, or if one of its polls since then has listed the partition.
#pragma once

#include <cstdint>
#include <vector>

#include "checkers/flat_index.h"
#include "checkers/history.h"

namespace faultline::checkers {

/// Indices of ok final polls; no_row where there is none.
struct FinalPolls {
  std::uint32_t last = no_row;  // The last final poll, with or without an end offset.
  /// Each partition's last final poll without an end offset.
  std::vector<std::uint32_t> last_of_partition{};
};

FinalPolls find_final_polls(const LogHistory& history);

}  // namespace faultline::checkers
