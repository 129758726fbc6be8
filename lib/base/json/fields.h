// JsonFields: moves values between a struct and its JSON, so that a struct lists its fields once
// for both directions.
//
//   void list_fields(const JsonFields& field, Odds& it) {
//     field("failed", it.failed)("runs", it.runs);
//   }
//
// Define list_fields() in the struct's namespace. A type that is no JSON object defines
// carry_json() with the same parameters. An enum is written by name if its names_of() returns a
// list of strings, and otherwise by number.
//
// There are two dialects. The plain one is for reports and for messages between our processes: it
// writes every field, and the library throws if a value has the wrong type. The strict one
// (StrictJson) is for files that users edit.
#pragma once

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <concepts>
#include <cstdint>
#include <limits>
#include <nlohmann/json.hpp>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"

namespace faultline {

/// The state of the strict dialect. Its writer omits what is zero, false or empty, and its reader
/// takes a missing field for that. The reader refuses an unknown key, because a misspelt guarantee
/// would not be checked. It never throws.
struct StrictJson {
  std::string problem;                 // The first one that the reader has met.
  std::vector<std::string_view> keys;  // The fields seen so far, of all open objects.

  void refuse(std::string why) {
    if (problem.empty()) problem = std::move(why);
  }
};

struct JsonFields {
  nlohmann::ordered_json& json;
  bool reading;
  StrictJson* strict = nullptr;
  bool requires_keys = false;

  /// Returns a mapper of the same object whose reader throws if a key is missing.
  JsonFields required() const { return {json, reading, strict, true}; }

  /// In the plain dialect, a key that is missing or null leaves its field as it is.
  template <class T>
  const JsonFields& operator()(const char* key, T& field) const {
    return member(
        key, requires { field.has_value(); }, [&](const JsonFields& value) { value.carry(field); });
  }

  /// Maps a number. The strict reader refuses one outside [low, high].
  const JsonFields& operator()(const char* key, std::int64_t& field, std::int64_t low,
                               std::int64_t high) const {
    return member(key, false, [&](const JsonFields& value) { value.number(field, low, high); });
  }

  /// Maps an enum whose values count up from `first`. The strict writer omits an empty name.
  template <class Enum>
  const JsonFields& choice(const char* key, Enum& field, const std::vector<std::string_view>& names,
                           std::size_t first = 0) const {
    std::string name(reading ? "" : names.at(static_cast<std::size_t>(field) - first));
    (*this)(key, name);
    if (!reading) return *this;

    const auto known = std::ranges::find(names, name);
    if (known != names.end()) {
      field = static_cast<Enum>(static_cast<std::size_t>(known - names.begin()) + first);
    } else if (strict != nullptr) {
      strict->refuse(fmt::format(R"("{}" must be one of "{}")", key, fmt::join(names, R"(", ")")));
    }
    return *this;
  }

  /// Reads `value` from `json` if `reading` is set, and otherwise writes it to `json`.
  template <class T>
  void carry(T& value) const {
    if constexpr (requires { list_fields(*this, value); }) {
      const std::size_t first_key = open_object();
      list_fields(*this, value);
      close_object(first_key);
    } else if constexpr (requires { carry_json(*this, value); }) {
      carry_json(*this, value);
    } else if constexpr (requires { std::string(names_of(value)[0]); }) {
      const auto names = names_of(value);
      std::string name(names.at(static_cast<std::size_t>(value)));
      carry(name);
      if (const auto known = std::ranges::find(names, name); known != names.end())
        value = static_cast<T>(known - names.begin());
    } else if (!reading) {
      json = value;
    } else if (strict != nullptr) {
      read_strictly(value);
    } else {
      json.get_to(value);
    }
  }
  template <class T>
  void carry(std::vector<T>& list) const {
    if (!reading) {
      json = nlohmann::ordered_json::array();
    } else if (strict == nullptr || fits(json.is_array(), "an array")) {
      list.resize(json.size());
    } else {
      list.clear();
    }
    for (std::size_t i = 0; i < list.size(); ++i)
      JsonFields{json[i], reading, strict}.carry(list[i]);
  }
  template <class T>
  void carry(std::optional<T>& value) const {
    if (reading) value = json.is_null() ? std::nullopt : std::optional(T{});
    if (value) carry(*value);
  }
  // Readers of strict files add a few times to each other, which must not overflow. The limit is 36
  // years.
  void carry(Duration& time) const {
    constexpr std::int64_t most = std::numeric_limits<std::int64_t>::max() / 8;
    std::int64_t ns = strict != nullptr ? std::clamp(time.count(), -most, most) : time.count();
    number(ns, -most, most);
    if (reading) time = Duration(ns);
  }
  void carry(Time& time) const {
    Duration since = time.time_since_epoch();
    carry(since);
    if (reading) time = Time(since);
  }

 private:
  template <class Carry>
  const JsonFields& member(const char* key, bool is_optional, const Carry& carry_value) const {
    if (strict == nullptr) {
      nlohmann::ordered_json& value = reading && requires_keys ? json.at(key) : json[key];
      if (!reading || requires_keys || !value.is_null()) carry_value(JsonFields{value, reading});
      return *this;
    }

    nlohmann::ordered_json value;
    if (reading) strict->keys.emplace_back(key);
    carry_value(JsonFields{reading && json.contains(key) ? json[key] : value, reading, strict});
    if (!reading && (is_optional ? !value.is_null() : !is_zero(value)))
      json[key] = std::move(value);
    return *this;
  }

  static bool is_zero(const nlohmann::ordered_json& value) {
    if (value.is_string()) return value.get_ref<const std::string&>().empty();
    if (value.is_boolean()) return !value.get<bool>();
    return value.is_array() ? value.empty() : value == 0;
  }

  /// Returns `holds`. Otherwise the strict reader refuses the value, unless it is missing.
  bool fits(bool holds, std::string_view expected) const {
    const std::string_view key = strict->keys.empty() ? "value" : strict->keys.back();
    if (!holds && !json.is_null()) strict->refuse(fmt::format("\"{}\" must be {}", key, expected));
    return holds;
  }

  std::size_t open_object() const {
    if (strict == nullptr) return 0;
    if (reading) fits(json.is_object(), "an object");
    if (!reading) json = nlohmann::ordered_json::object();
    return strict->keys.size();
  }

  void close_object(std::size_t first_key) const {
    if (strict == nullptr || !reading) return;
    const auto known = std::span(strict->keys).subspan(first_key);
    for (auto it = json.begin(); json.is_object() && it != json.end(); ++it) {
      if (std::ranges::find(known, it.key()) != known.end()) continue;
      strict->refuse(
          fmt::format("unknown key \"{}\"; there are {}", it.key(), fmt::join(known, ", ")));
    }
    strict->keys.resize(first_key);
  }

  void number(std::int64_t& value, std::int64_t low, std::int64_t high) const {
    if (!reading) {
      json = value;
    } else if (strict == nullptr) {
      json.get_to(value);
    } else {
      const std::int64_t found = json.is_number_integer() ? json.get<std::int64_t>() : 0;
      const bool is_in_range = json.is_number_integer() && found >= low && found <= high;
      if (!is_in_range && !json.is_null())
        fits(false, fmt::format("an integer from {} to {}", low, high));
      value = is_in_range ? found : 0;
    }
  }

  template <class T>
  void read_strictly(T& value) const {
    if constexpr (std::same_as<T, bool>) {
      value = fits(json.is_boolean(), "true or false") && json.get<bool>();
    } else if constexpr (std::integral<T>) {
      constexpr auto most = std::min<std::uint64_t>(std::numeric_limits<T>::max(), INT64_MAX);
      std::int64_t found = 0;
      number(found, std::numeric_limits<T>::min(), static_cast<std::int64_t>(most));
      value = static_cast<T>(found);
    } else if constexpr (std::same_as<T, std::string>) {
      value = fits(json.is_string(), "a string") ? json.get<std::string>() : "";
    } else {
      strict->refuse("the strict dialect cannot read this type");
    }
  }
};

/// Returns the JSON of `value`, in the plain dialect.
template <class T>
nlohmann::ordered_json to_json_value(T value) {
  nlohmann::ordered_json json;
  JsonFields{json, false}.carry(value);
  return json;
}

/// Reads the plain dialect. Throws the JSON library's exceptions.
template <class T>
T from_json_value(nlohmann::ordered_json json) {
  T value{};
  JsonFields{json, true}.carry(value);
  return value;
}

/// Returns `value` as one line for another of our processes. It replaces bytes that are not UTF-8.
template <class T>
std::string to_json_line(T value) {
  return to_json_value(std::move(value))
      .dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace);
}

template <class T>
T from_json_line(std::string_view text) {
  return from_json_value<T>(nlohmann::ordered_json::parse(text));
}

}  // namespace faultline
