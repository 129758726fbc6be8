#include "broker/config/config_table.h"

#include <charconv>

#include "base/suggest.h"

namespace faultline::config_detail {
namespace {

Error bad_value(std::string_view key, ValueText value, const std::string& expected) {
  return Error(Errc::invalid_argument,
               std::string(key) + ": expected " + expected + ", got " + value.quoted());
}

}  // namespace

Result<bool> parse_bool(std::string_view key, ValueText given) {
  const std::string_view text = given.reveal();
  if (text == "true") return true;
  if (text == "false") return false;
  return bad_value(key, given, "true or false");
}

Result<std::int64_t> parse_integer(std::string_view key, ValueText given, std::int64_t min,
                                   std::int64_t max) {
  // The length is limited because leading zeros would be stored, and parsed again at each metadata
  // change.
  constexpr std::size_t digits_max = 40;
  const std::string_view text = given.reveal();
  if (text.size() > digits_max)
    return bad_value(key, given.derived(std::string(text.substr(0, digits_max)) + "..."),
                     "a shorter integer");

  std::int64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (text.empty() || error != std::errc{} || end != text.data() + text.size())
    return bad_value(key, given, "an integer");
  if (value < min || value > max) {
    if (max == INT64_MAX) return bad_value(key, given, "at least " + std::to_string(min));
    return bad_value(key, given,
                     "a value from " + std::to_string(min) + " to " + std::to_string(max));
  }
  return value;
}

Result<std::string> parse_word(std::string_view key, ValueText given,
                               std::span<const std::string_view> allowed) {
  const std::string_view text = given.reveal();
  if (allowed.empty()) return std::string(text);
  std::string list;
  for (const std::string_view word : allowed) {
    if (word == text) return std::string(text);
    list += (list.empty() ? "'" : ", '") + std::string(word) + "'";
  }
  return bad_value(key, given, (allowed.size() == 1 ? "" : "one of ") + list);
}

Result<> check_form(std::string_view key, ValueText given, const ValueForm& form) {
  if (form.accepts(given.reveal())) return {};
  return bad_value(key, given, std::string(form.expected));
}

Error unknown_key(std::string_view key, std::span<const std::string_view> known) {
  std::string detail = "unknown configuration key '" + std::string(key) + "'";
  const std::string_view nearest = closest_word(key, known);
  if (!nearest.empty()) detail += "; did you mean '" + std::string(nearest) + "'?";
  return Error(Errc::invalid_argument, detail);
}

}  // namespace faultline::config_detail
