#include "broker/quota/address.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <vector>

namespace faultline::quota {
namespace {

using Groups = std::vector<unsigned>;

/// Parses numbers that are separated by `separator` and are at most `most`. Returns an empty list
/// for empty text.
std::optional<Groups> parse_groups(std::string_view text, char separator, int base, unsigned most) {
  Groups groups;
  const char* const end = text.data() + text.size();
  for (const char* next = text.data(); next != end;) {
    if (!groups.empty() && *next++ != separator) return std::nullopt;
    const auto [stop, error] = std::from_chars(next, end, groups.emplace_back(), base);
    if (error != std::errc{} || groups.back() > most) return std::nullopt;
    next = stop;
  }
  return groups;
}

/// Parses the eight groups of an IPv6 address that contains no dots.
std::optional<Groups> parse_ipv6(std::string_view text) {
  constexpr std::size_t group_count = 8;
  const std::size_t gap = text.find("::");
  const bool has_gap = gap != std::string_view::npos;
  std::optional<Groups> front = parse_groups(text.substr(0, gap), ':', 16, 0xffff);
  const std::optional<Groups> back =
      parse_groups(has_gap ? text.substr(gap + 2) : "", ':', 16, 0xffff);
  if (!front || !back) return std::nullopt;

  const std::size_t given = front->size() + back->size();
  if (has_gap ? given >= group_count : given != group_count) return std::nullopt;
  front->resize(group_count - back->size());
  front->insert(front->end(), back->begin(), back->end());
  return front;
}

}  // namespace

std::optional<std::string> canonical_address(std::string_view text) {
  constexpr std::size_t letters_max = 45;
  constexpr std::string_view mapped = "::ffff:";
  if (text.size() > letters_max) return std::nullopt;

  const std::optional<Groups> bytes =
      parse_groups(text.starts_with(mapped) ? text.substr(mapped.size()) : text, '.', 10, 0xff);
  if (bytes && bytes->size() == 4) return fmt::format("{}", fmt::join(*bytes, "."));

  const std::optional<Groups> groups = parse_ipv6(text);
  if (!groups) return std::nullopt;
  const Groups& g = *groups;
  // An IPv4-mapped address may also be written in hexadecimal.
  if (std::count(g.begin(), g.begin() + 5, 0u) == 5 && g[5] == 0xffff)
    return fmt::format("{}.{}.{}.{}", g[6] >> 8, g[6] & 0xff, g[7] >> 8, g[7] & 0xff);
  return fmt::format("{:x}", fmt::join(g, ":"));
}

}  // namespace faultline::quota
