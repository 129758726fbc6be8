// Determines which partitions each final poll covered. This is needed for polls that report no end
// offset.
//
// An empty result for a partition is evidence only if the consumer polled that partition. The
// checker knows this if the consumer was assigned or subscribed to the partition, or if one of its
// later polls listed it.
#pragma once

#include <cstdint>
#include <vector>

#include "checkers/flat_index.h"
#include "checkers/history.h"

namespace faultline::checkers {

/// The operation indices of successful final polls, or no_row if there is no such poll.
struct FinalPolls {
  std::uint32_t last = no_row;  // The last final poll, with or without an end offset.
  /// Each partition's last final poll without an end offset.
  std::vector<std::uint32_t> last_of_partition{};
};

FinalPolls find_final_polls(const LogHistory& history);

}  // namespace faultline::checkers
