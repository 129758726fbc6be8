// How far a log is compacted. Only a log that was ever rewritten has this file. If it is damaged,
// the whole log counts as dirty.
// Format: docs/internals/formats/checkpoint.md.
#pragma once

#include <cstdint>
#include <string_view>

#include "base/result.h"
#include "base/slice.h"

namespace faultline {

struct CompactionCheckpoint {
  std::int64_t clean_end = 0;  // Below this offset, no key has two records.
  /// Records below this offset may have caused other records to be removed. So the log cannot be
  /// truncated below this offset, and has to start over instead.
  std::int64_t reach = 0;
  /// The latest delete horizon below the clean end, or -1 if there is none.
  std::int64_t last_horizon_ms = -1;

  bool operator==(const CompactionCheckpoint&) const = default;

  Slice encode() const;
  /// Errors: corrupt.
  static Result<CompactionCheckpoint> decode(Bytes bytes);
};

inline constexpr std::string_view compaction_file = "compaction-checkpoint";

}  // namespace faultline
