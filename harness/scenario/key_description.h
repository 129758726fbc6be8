// What the reference says of a scenario's key. It follows from the type and the Limits with which
// the key is declared (fields.h), so a new key joins the reference by itself.
#pragma once

#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "harness/scenario/values.h"

namespace faultline::harness {

struct KeyType {
  /// One of boolean, integer, duration, share, word, text and table. It is empty for a type with a
  /// reader of its own.
  std::string_view name;
  std::vector<std::string_view> words;  // The values of an enumeration.
  bool is_range = false;
  bool is_list = false;
};

struct KeyDescription {
  std::string path;  // Such as "producer[].acks", or "chaos.NAME.every".
  KeyType type;
  Limits limits;
  Node default_value;  // An empty table if the key has no default.
};

template <class T>
KeyType key_type_of() {
  KeyType type;
  if constexpr (std::is_same_v<T, bool>) {
    type.name = "boolean";
  } else if constexpr (std::is_integral_v<T>) {
    type.name = "integer";
  } else if constexpr (std::is_same_v<T, Duration>) {
    type.name = "duration";
  } else if constexpr (std::is_same_v<T, Ratio>) {
    type.name = "share";
  } else if constexpr (std::is_same_v<T, std::string> || std::is_same_v<T, ConfigText>) {
    type.name = "text";
  } else if constexpr (std::is_enum_v<T>) {
    type.name = "word";
    for (const auto& [value, name] : names_of(T{})) type.words.push_back(name);
  } else if constexpr (requires { typename T::mapped_type; }) {
    type.name = "table";
  } else if constexpr (requires { T::low; }) {
    type = key_type_of<decltype(T::low)>();
    type.is_range = true;
  } else if constexpr (requires { typename T::value_type; }) {
    type = key_type_of<typename T::value_type>();
    type.is_list |= requires(T list) { list.emplace_back(); };
  }
  return type;
}

}  // namespace faultline::harness
