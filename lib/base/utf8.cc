#include "base/utf8.h"

namespace faultline {

std::size_t utf8_character_bytes(std::string_view text) {
  if (text.empty()) return 0;
  const auto first = static_cast<unsigned char>(text.front());
  if (first < 0x80) return 1;
  std::size_t length = 2;
  if (first >= 0xe0) length = 3;
  if (first >= 0xf0) length = 4;
  if (first < 0xc2 || first > 0xf4 || text.size() < length) return 0;

  // Some lead bytes restrict the second byte, to exclude overlong forms, surrogates and code points
  // above U+10FFFF.
  unsigned lowest = 0x80;
  if (first == 0xe0) lowest = 0xa0;
  if (first == 0xf0) lowest = 0x90;
  unsigned highest = 0xbf;
  if (first == 0xed) highest = 0x9f;
  if (first == 0xf4) highest = 0x8f;
  for (const char next : text.substr(1, length - 1)) {
    if (static_cast<unsigned char>(next) < lowest || static_cast<unsigned char>(next) > highest)
      return 0;
    lowest = 0x80;
    highest = 0xbf;
  }
  return length;
}

}  // namespace faultline
