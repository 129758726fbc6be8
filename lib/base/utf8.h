// Names from peers are bytes. Formats that require UTF-8, such as JSON and the text of Prometheus,
// check them first.
#pragma once

#include <cstddef>
#include <string_view>

namespace faultline {

/// The length in bytes of the character with which `text` begins; 0 if it is empty, or does not
/// begin with well-formed UTF-8 (RFC 3629: no overlong forms, no surrogates, nothing above
/// U+10FFFF).
std::size_t utf8_character_bytes(std::string_view text);

}  // namespace faultline
