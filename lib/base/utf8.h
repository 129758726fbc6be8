// Validates UTF-8. Names from peers are arbitrary bytes, so they must be checked before they are
// written as JSON or Prometheus text.
#pragma once

#include <cstddef>
#include <string_view>

namespace faultline {

/// Returns the length in bytes of the first character of `text`. Returns 0 if `text` is empty or
/// that character is malformed (RFC 3629: no overlong forms, no surrogates, nothing above
/// U+10FFFF).
std::size_t utf8_character_bytes(std::string_view text);

}  // namespace faultline
