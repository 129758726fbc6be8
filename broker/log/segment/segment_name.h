// The names of segment files, and which of the files in a directory make up the log. Format: docs/internals/formats/segment.md.
//
// A rewritten segment never takes the name of a file that it replaces. Its name says which offsets it covers and how new it is.
// So one rename replaces any number of files at once, and whichever of them a crash leaves behind are known by their names alone.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace faultline {

struct SegmentName {
  std::int64_t base_offset = 0;
  std::int64_t next_offset = 0;  // set only for a rewritten segment
  std::int64_t generation = 0;   // counts the rewritten segments of a log; 0: the segment is as it was appended

  bool operator==(const SegmentName&) const = default;

  /// "00000000000000000042.log", or rewritten "00000000000000000042.977.3.log": twenty digits, so that names sort as numbers.
  std::string text() const;
  static std::optional<SegmentName> parse(std::string_view text);
};

/// Returns the file name of a segment that has not been rewritten.
inline std::string segment_file_name(std::int64_t base_offset) { return SegmentName{base_offset}.text(); }

/// The end of a rewritten segment's file name until the file is complete.
inline constexpr std::string_view draft_suffix = ".tmp";

/// Removes and returns the names of segments that share offsets with a newer segment. Leaves the
/// rest of `names` sorted by offset.
std::vector<SegmentName> take_replaced(std::vector<SegmentName>& names);

}  // namespace faultline
