#include "base/utf8.h"

namespace faultline {

std::size_t utf8_character_bytes(std::string_view text) {
  if (text.empty()) return 0;
  const auto first = static_cast<unsigned char>(text.front());
  if (first < 0x80) return 1;
  const std::size_t length = first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
  if (first < 0xc2 || first > 0xf4 || text.size() < length) return 0;
  unsigned lowest = first == 0xe0 ? 0xa0 : first == 0xf0 ? 0x90 : 0x80;
  unsigned highest = first == 0xed ? 0x9f : first == 0xf4 ? 0x8f : 0xbf;
  for (const char next : text.substr(1, length - 1)) {
    if (static_cast<unsigned char>(next) < lowest || static_cast<unsigned char>(next) > highest) return 0;
    lowest = 0x80;
    highest = 0xbf;
  }
  return length;
}

}  // namespace faultline
