// The types that all parts of a log's history use (history.h, share_history.h).
#pragma once

#include <cstdint>

#include "base/strong.h"

namespace faultline::checkers {

struct PartitionIndexTag;
/// A partition of the history: an index into LogHistory::partitions.
using PartitionIndex = Strong<PartitionIndexTag, std::uint32_t>;

enum class Outcome : std::uint8_t { ok, fail, indefinite };

}  // namespace faultline::checkers
