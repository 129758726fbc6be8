// Validates UTF-8 as defined in table 3-7 of the Unicode standard. JSON text must be UTF-8 (RFC
// 8259, section 8.1).
#pragma once

#include <cstddef>
#include <string_view>

namespace faultline::formats {

/// Returns the length in bytes of the first character of `text`, or 0 if it is not valid UTF-8.
/// Requires: `text` is not empty.
std::size_t utf8_length(std::string_view text);

/// Returns the length in bytes of the longest prefix of `text` that is valid UTF-8.
std::size_t utf8_prefix(std::string_view text);

}  // namespace faultline::formats
