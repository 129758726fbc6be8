// The progress of a log's compaction. Operators see it in addition to the compaction checkpoint.
#pragma once

#include <cstdint>
#include <optional>

#include "base/result.h"

namespace faultline {

struct CompactionProgress {
  std::int64_t passes = 0;       // The number of passes completed since the log was opened.
  std::int8_t percent = -1;      // The progress of the running pass, or -1 if no pass is running.
  std::optional<Error> failure;  // The reason why the last pass failed.
};

}  // namespace faultline
