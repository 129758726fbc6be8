// Reads and writes Java's properties format, with the grammar of java.util.Properties.load().
//
// Java reads such a file as ISO 8859-1, but editors save UTF-8. So valid UTF-8 stays as it is, a
// byte order mark is skipped, and only the other bytes are ISO 8859-1. All results are UTF-8.
//
// No error quotes the file, because any part of a line may belong to a password or a key.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace faultline {

struct PropertyPair {
  std::string key;
  std::string value;
  std::size_t line = 0;       // The number of the pair's first line, counted from 1.
  bool is_lone_word = false;  // The key is all that the line has.
};

/// Returns the pairs that Java reads, in order, also those whose key is repeated later.
///
/// Errors: invalid_argument, with "FILE:LINE: " and the cause: a malformed \u escape, half of a
/// surrogate pair, or a zero byte, as in UTF-16.
Result<std::vector<PropertyPair>> load_properties(std::string_view file_name,
                                                  std::string_view text);

/// Removes spaces and control characters from both ends, as Java's String.trim() does. Kafka and
/// ZooKeeper do this to the value of each setting.
std::string_view java_trimmed(std::string_view value);

using NumberedPropertyVisitor =
    std::function<Result<>(std::string_view key, std::string_view value, std::size_t line)>;

/// Reads a file of settings whose keys may appear in messages. Calls `visit` for each pair, in
/// order, with the trimmed value. A lone word without a dot is refused, because it is more likely
/// the rest of a secret than a key.
///
/// Errors: as load_properties(), and those of `visit`, in the same form.
Result<> parse_numbered_properties(std::string_view file_name, std::string_view text,
                                   const NumberedPropertyVisitor& visit);

using PropertyVisitor = std::function<Result<>(std::string_view key, std::string_view value)>;

/// Like parse_numbered_properties(), but visits only the last pair of each key.
Result<> parse_properties(std::string_view file_name, std::string_view text,
                          const PropertyVisitor& visit);

/// Returns the text after "KEY=" that load_properties() reads as `value`, which is UTF-8.
std::string property_text(std::string_view value);
/// Like property_text(), but in ASCII, so that Java reads the same value.
std::string ascii_property_text(std::string_view value);

}  // namespace faultline
