// Small parts of the parsers of settings.
#pragma once

#include <charconv>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace faultline {

/// Without blanks at both ends.
std::string_view without_blanks(std::string_view text);

/// The items between `separators`, without blanks around them. An empty text has none.
std::vector<std::string_view> list_items(std::string_view list, std::string_view separators = ",");

/// With ASCII letters in upper or in lower case.
std::string in_capitals(std::string_view text);
std::string in_lower_case(std::string_view text);

/// The number that all of `text` spells, if the type can hold it.
template <class Integer>
std::optional<Integer> integer_value(std::string_view text, int base = 10) {
  Integer value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value, base);
  return error == std::errc() && end == text.data() + text.size() ? std::optional(value) : std::nullopt;
}

}  // namespace faultline
