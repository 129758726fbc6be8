// Parses the untrusted JSON of tokens and key sets. This header is private to its directory.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <utility>

namespace faultline::sasl {

/// Returns: an empty object if `text` is not a JSON object.
inline nlohmann::json parse_object(std::string_view text) {
  nlohmann::json value = nlohmann::json::parse(text, nullptr, /*allow_exceptions=*/false);
  return value.is_object() ? std::move(value) : nlohmann::json::object();
}

/// Returns: an empty string if the member is missing or is not a string.
inline std::string text_member(const nlohmann::json& object, const std::string& name) {
  const auto found = object.find(name);
  return found != object.end() && found->is_string() ? found->get<std::string>() : std::string();
}

}  // namespace faultline::sasl
