#include "zookeeper/protocol/path.h"

#include <cstdint>

namespace faultline::zookeeper {
namespace {

std::size_t path_character_bytes(std::uint8_t first) {
  if (first < 0x80) return 1;
  if ((first & 0xe0) == 0xc0) return 2;
  return (first & 0xf0) == 0xe0 ? 3 : 0;
}

/// Removes and returns the first character of `text`. Returns 0 unless the character is well-formed
/// UTF-8 of at most three bytes.
char32_t take_character(std::string_view& text) {
  const auto first = static_cast<std::uint8_t>(text.front());
  const std::size_t length = path_character_bytes(first);
  if (length == 0 || length > text.size()) return 0;
  char32_t character = length == 1 ? first : first & (0x7fu >> length);
  for (const char next : text.substr(1, length - 1)) {
    if ((next & 0xc0) != 0x80) return 0;
    character = character << 6 | (next & 0x3f);
  }
  text.remove_prefix(length);
  // Reject overlong encodings.
  return length == 1 || character >= (length == 2 ? 0x80u : 0x800u) ? character : 0;
}

bool is_valid_name(std::string_view name) {
  if (name.empty() || name == "." || name == "..") return false;
  while (!name.empty()) {
    const char32_t c = take_character(name);
    const bool is_control = c < 0x20 || (c >= 0x7f && c <= 0x9f);
    const bool is_reserved = (c >= 0xd800 && c <= 0xf8ff) || c >= 0xfff0;
    if (is_control || is_reserved) return false;
  }
  return true;
}

}  // namespace

bool is_valid_path(std::string_view path) {
  if (path == root_path) return true;
  if (!path.starts_with('/')) return false;
  for (std::size_t begin = 1; begin <= path.size();) {
    const std::size_t end = std::min(path.find('/', begin), path.size());
    if (!is_valid_name(path.substr(begin, end - begin))) return false;
    begin = end + 1;
  }
  return true;
}

}  // namespace faultline::zookeeper
