// Helpers for JSON that an application or its user has written. The input may be malformed, so
// these functions never throw.
#pragma once

#include <nlohmann/json.hpp>
#include <string>

namespace faultline::harness {

using JsonValue = nlohmann::ordered_json;

/// Returns: a discarded value if the text is not JSON, or is nested so deeply that the library's
/// recursion could overflow.
inline JsonValue parse_json(std::string_view text) {
  constexpr int depth_max = 40;
  bool is_too_deep = false;
  const auto keeps = [&](int depth, JsonValue::parse_event_t, JsonValue&) {
    if (depth >= depth_max) is_too_deep = true;
    return !is_too_deep;
  };

  JsonValue value = JsonValue::parse(text, keeps, false);
  return is_too_deep ? JsonValue(JsonValue::value_t::discarded) : value;
}

/// Returns: a string without its quotes, and any other value as JSON.
inline std::string plain_text_of(const JsonValue& value) {
  return value.is_string() ? value.get<std::string>()
                           : value.dump(-1, ' ', false, JsonValue::error_handler_t::replace);
}

}  // namespace faultline::harness
