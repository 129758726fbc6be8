// Names segment files, and decides which files in a directory make up the log. The format is in
// docs/internals/formats/segment.md.
//
// A rewritten segment never takes the name of a file that it replaces. Its name contains its offset
// range and its generation. So one rename replaces any number of files at once. If a crash leaves
// replaced files behind, their names alone identify them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace faultline {

struct SegmentName {
  std::int64_t base_offset = 0;
  std::int64_t next_offset = 0;  // This offset is set only for a rewritten segment.
  /// The sequence number of a rewritten segment within its log, or 0 if the segment was never
  /// rewritten.
  std::int64_t generation = 0;

  bool operator==(const SegmentName&) const = default;

  /// Returns a name such as "00000000000000000042.log", or "00000000000000000042.977.3.log" for a
  /// rewritten segment. The base offset has twenty digits, so that names sort numerically.
  std::string text() const;
  static std::optional<SegmentName> parse(std::string_view text);
};

/// Returns the file name of a segment that has not been rewritten.
inline std::string segment_file_name(std::int64_t base_offset) {
  return SegmentName{base_offset}.text();
}

/// The suffix of a rewritten segment's file while it is still being written.
inline constexpr std::string_view draft_suffix = ".tmp";

/// Removes and returns the names of segments that share offsets with a newer segment. Leaves the
/// rest of `names` sorted by offset.
std::vector<SegmentName> take_replaced(std::vector<SegmentName>& names);

}  // namespace faultline
