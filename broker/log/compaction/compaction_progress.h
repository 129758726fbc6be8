// What an operator is told of the compaction of one log, beyond its checkpoint.
#pragma once

#include <cstdint>
#include <optional>

#include "base/result.h"

namespace faultline {

struct CompactionProgress {
  std::int64_t passes = 0;       // completed since the log was opened
  std::int8_t percent = -1;      // of the pass that is under way; -1: none is
  std::optional<Error> failure;  // of the last pass
};

}  // namespace faultline
