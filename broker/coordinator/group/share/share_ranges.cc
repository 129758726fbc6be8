#include "broker/coordinator/group/share/share_ranges.h"

#include <algorithm>

namespace faultline::group {
namespace {

using protocol::ShareStateBatch;

enum class Progress : std::uint8_t { invalid, available, archiving, finished };

Progress progress_of(const ShareStateBatch& range) {
  switch (range.delivery_state) {
    case 0: return Progress::available;
    case 3: return Progress::archiving;
    case 2:
    case 4: return Progress::finished;
    default: return Progress::invalid;
  }
}

void append_merged(ShareRanges& ranges, const ShareStateBatch& next) {
  const bool continues = !ranges.empty() && ranges.back().last_offset + 1 == next.first_offset &&
                         ranges.back().delivery_state == next.delivery_state &&
                         ranges.back().delivery_count == next.delivery_count;
  if (continues) {
    ranges.back().last_offset = next.last_offset;
  } else {
    ranges.push_back(next);
  }
}

/// Returns the first range that ends at `offset` or later, cut at that offset. After the last range
/// it returns one that begins at INT64_MAX. `index` is the position from which the search goes on.
ShareStateBatch range_from(const ShareRanges& ranges, std::size_t& index, std::int64_t offset) {
  while (index < ranges.size() && ranges[index].last_offset < offset) ++index;
  if (index == ranges.size()) return {INT64_MAX, INT64_MAX};
  ShareStateBatch range = ranges[index];
  range.first_offset = std::max(range.first_offset, offset);
  return range;
}

}  // namespace

bool are_well_formed(const ShareRanges& ranges) {
  std::int64_t previous = -1;
  for (const ShareStateBatch& range : ranges) {
    if (range.first_offset <= previous || range.last_offset < range.first_offset) return false;
    if (progress_of(range) == Progress::invalid || range.delivery_count < 0) return false;
    previous = range.last_offset;
  }
  return previous < INT64_MAX;
}

ShareRanges joined_ranges(const ShareRanges& stored, const ShareRanges& written,
                          std::int64_t start_offset) {
  ShareRanges joined;
  std::size_t stored_index = 0;
  std::size_t written_index = 0;
  for (std::int64_t offset = start_offset;; offset = joined.back().last_offset + 1) {
    ShareStateBatch next = range_from(stored, stored_index, offset);
    ShareStateBatch other = range_from(written, written_index, offset);
    if (other.first_offset < next.first_offset) std::swap(next, other);
    if (next.first_offset == INT64_MAX) return joined;

    if (next.first_offset == other.first_offset) {
      next.last_offset = std::min(next.last_offset, other.last_offset);
      next.delivery_count = std::max(next.delivery_count, other.delivery_count);
      if (progress_of(other) > progress_of(next)) next.delivery_state = other.delivery_state;
    } else {
      next.last_offset = std::min(next.last_offset, other.first_offset - 1);
    }
    append_merged(joined, next);
  }
}

std::int64_t finished_count(const ShareRanges& ranges) {
  std::int64_t count = 0;
  for (const ShareStateBatch& range : ranges) {
    if (progress_of(range) == Progress::finished)
      count += range.last_offset - range.first_offset + 1;
  }
  return count;
}

}  // namespace faultline::group
