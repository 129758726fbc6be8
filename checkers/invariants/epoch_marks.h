// The leader epochs of a log, and where the epochs of two logs diverge.
#pragma once

#include <cstdint>
#include <vector>

namespace faultline::checkers {

/// The offset at which a leader epoch starts in a log.
struct EpochMark {
  std::int32_t epoch = 0;
  std::int64_t start = 0;
};

/// Returns the epoch of the record at `offset`, or -1 if it is unknown. Requires: `epochs` is in
/// increasing order.
std::int32_t epoch_at(const std::vector<EpochMark>& epochs, std::int64_t offset);

/// Returns the first offset in [begin, end) at which the two logs have different epochs, or `end`.
std::int64_t first_other_epoch(const std::vector<EpochMark>& a, const std::vector<EpochMark>& b,
                               std::int64_t begin, std::int64_t end);

}  // namespace faultline::checkers
