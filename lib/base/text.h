// Small helpers for parsing settings.
#pragma once

#include <charconv>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace faultline {

/// Removes blanks from both ends.
std::string_view without_blanks(std::string_view text);

/// Splits `list` at `separators`, and trims the whitespace around each item. An empty text has no
/// items.
std::vector<std::string_view> list_items(std::string_view list, std::string_view separators = ",");

/// These convert ASCII letters to upper case and to lower case.
std::string in_capitals(std::string_view text);
std::string in_lower_case(std::string_view text);

/// Parses all of `text` as an integer. Returns nothing if it is not a number, or does not fit the
/// type.
template <class Integer>
std::optional<Integer> integer_value(std::string_view text, int base = 10) {
  Integer value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value, base);
  return error == std::errc() && end == text.data() + text.size() ? std::optional(value)
                                                                  : std::nullopt;
}

}  // namespace faultline
