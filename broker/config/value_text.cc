#include "broker/config/value_text.h"

#include <algorithm>
#include <charconv>
#include <set>

namespace faultline {

std::string plain_value(std::string_view text) {
  text = without_blanks(text);
  const auto lower = [](char c) {
    return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  };
  for (const std::string_view word : {"true", "false"}) {
    if (std::ranges::equal(text, word, {}, lower)) return std::string(word);
  }
  if (text.starts_with('+') && !text.starts_with("+-") && decimal_value(text.substr(1)))
    text.remove_prefix(1);
  return std::string(text);
}

std::string list_with(std::string_view list, std::string_view more) {
  return list_without(std::string(list) + "," + std::string(more), {});
}

std::string list_without(std::string_view list, std::string_view unwanted) {
  const std::vector<std::string_view> items = list_items(unwanted);
  // Each kept item is added to this set too, so that duplicates are dropped.
  std::set<std::string_view> left_out(items.begin(), items.end());
  std::string kept;
  for (const std::string_view item : list_items(list)) {
    if (!item.empty() && left_out.insert(item).second)
      kept.append(kept.empty() ? "" : ",").append(item);
  }
  return kept;
}

std::optional<double> decimal_value(std::string_view text) {
  // The length is limited because every partition stores the text.
  constexpr std::size_t letters_max = 40;
  if (text.size() > letters_max) return std::nullopt;
  double value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  return value;
}

}  // namespace faultline
