// Parses the subset of Java's properties format that Kafka's configuration uses. Each line is
// "key=value", "key: value" or "key value". A line that begins with '#' or '!' is a comment, and
// the file may start with a byte order mark. A backslash at the end of a line continues the line. A
// backslash in a value escapes the next character.
#pragma once

#include <cstddef>
#include <functional>
#include <string_view>

#include "base/result.h"

namespace faultline {

using PropertyVisitor = std::function<Result<>(std::string_view key, std::string_view value)>;

/// Calls `visit` for each pair, in order. Errors: invalid_argument, with "FILE:LINE: " followed by
/// the syntax error or the message from `visit`.
Result<> parse_properties(std::string_view file_name, std::string_view text,
                          const PropertyVisitor& visit);

/// Like PropertyVisitor, but also gets the number of the pair's first line, counted from 1.
using NumberedPropertyVisitor =
    std::function<Result<>(std::string_view key, std::string_view value, std::size_t line)>;
Result<> parse_numbered_properties(std::string_view file_name, std::string_view text,
                                   const NumberedPropertyVisitor& visit);

}  // namespace faultline
