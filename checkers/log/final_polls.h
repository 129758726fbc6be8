// Which partitions the final polls of a history have polled, where they state no end.
//
// A poll that returns nothing of a partition says something about it only if its consumer asked for that partition: it was
// assigned or subscribed to it, or one of its polls since has listed it.
#pragma once

#include <cstdint>
#include <vector>

#include "checkers/flat_index.h"
#include "checkers/history.h"

namespace faultline::checkers {

/// Indices of ok final polls; no_row where there is none.
struct FinalPolls {
  std::uint32_t last = no_row;                     // of all, with or without an end
  std::vector<std::uint32_t> last_of_partition{};  // of those without an end
};

FinalPolls find_final_polls(const LogHistory& history);

}  // namespace faultline::checkers
