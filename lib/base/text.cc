#include "base/text.h"

#include <algorithm>

namespace faultline {

std::string_view without_blanks(std::string_view text) {
  constexpr std::string_view blanks = " \t\r\f";
  const std::size_t first = text.find_first_not_of(blanks);
  if (first == std::string_view::npos) return {};
  return text.substr(first, text.find_last_not_of(blanks) - first + 1);
}

std::vector<std::string_view> list_items(std::string_view list, std::string_view separators) {
  std::vector<std::string_view> items;
  for (list = without_blanks(list); !list.empty();) {
    const std::size_t end = std::min(list.find_first_of(separators), list.size());
    items.push_back(without_blanks(list.substr(0, end)));
    list.remove_prefix(std::min(end + 1, list.size()));
  }
  return items;
}

std::string in_capitals(std::string_view text) {
  std::string capitals(text);
  for (char& c : capitals) c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
  return capitals;
}

std::string in_lower_case(std::string_view text) {
  std::string lower(text);
  for (char& c : lower) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  return lower;
}

}  // namespace faultline
