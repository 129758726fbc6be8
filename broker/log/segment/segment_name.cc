#include "broker/log/segment/segment_name.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <iterator>
#include <map>
#include <tuple>

namespace faultline {

std::string SegmentName::text() const {
  if (generation == 0) return fmt::format("{:020}.log", base_offset);
  return fmt::format("{:020}.{}.{}.log", base_offset, next_offset, generation);
}

std::optional<SegmentName> SegmentName::parse(std::string_view text) {
  SegmentName name;
  const char* at = text.data();
  const char* const end = at + text.size();
  for (std::int64_t* number : {&name.base_offset, &name.next_offset, &name.generation}) {
    const auto [stopped, error] = std::from_chars(at, end, *number);
    if (error != std::errc{} || stopped == end) break;
    if (*number < 0 || *number == INT64_MAX) return std::nullopt;
    at = stopped + 1;
  }

  const bool has_offsets = name.generation == 0 || name.base_offset < name.next_offset;
  return has_offsets && name.text() == text ? std::optional(name) : std::nullopt;
}

std::vector<SegmentName> take_replaced(std::vector<SegmentName>& names) {
  // Visit the newest generation first, and keep each segment unless it overlaps a segment that was
  // already kept.
  std::sort(names.begin(), names.end(), [](const SegmentName& a, const SegmentName& b) {
    return std::tie(a.generation, a.base_offset, a.next_offset) >
           std::tie(b.generation, b.base_offset, b.next_offset);
  });

  std::map<std::int64_t, SegmentName> kept;
  std::vector<SegmentName> replaced;
  for (const SegmentName& name : names) {
    const auto following = kept.lower_bound(std::max(name.next_offset, name.base_offset + 1));
    if (following != kept.begin() && std::prev(following)->second.next_offset > name.base_offset) {
      replaced.push_back(name);
    } else {
      kept.emplace(name.base_offset, name);
    }
  }

  names.clear();
  for (const auto& [base_offset, name] : kept) names.push_back(name);
  return replaced;
}

}  // namespace faultline
