// A row of a table of the keys that the original of a server has, and that the server does not
// apply. The server accepts such a key only if it is harmless to run without it.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/text.h"

namespace faultline {

enum class KeyEffect : std::uint8_t {
  applied,
  harmless,  // The key has no effect, and it neither restricts access nor promises durability.
  refused,
};

struct ForeignKeys {
  KeyEffect effect;
  /// The names, separated by commas. A final '*' stands for a part that the user chooses.
  std::string_view keys;
  std::string_view reason;
  /// The values that ask for nothing, or for what the server does anyway, in the form of `keys`.
  /// The empty value always is one.
  std::string_view usual_values = {};
  /// If this is set, it decides which values are usual, and `usual_values` only describes them.
  bool (*accepts)(std::string_view value) = nullptr;
  bool is_dynamic = false;  // The original can change the keys while it runs.
  bool is_retired = false;  // The original's latest release has removed the keys.

  constexpr ForeignKeys dynamic() && {
    is_dynamic = true;
    return *this;
  }
  constexpr ForeignKeys retired() && {
    is_retired = true;
    return *this;
  }

  static bool matches(std::string_view pattern, std::string_view text) {
    if (!pattern.ends_with('*')) return pattern == text;
    return text.starts_with(pattern.substr(0, pattern.size() - 1));
  }

  bool is_usual(std::string_view value) const {
    if (value.empty()) return true;
    if (accepts != nullptr) return accepts(value);
    return std::ranges::any_of(list_items(usual_values), [&](std::string_view usual) {
      return matches(in_lower_case(usual), in_lower_case(value));
    });
  }

  /// Errors: invalid_argument, if the row refuses `value`. The error does not quote the value.
  Result<> check(std::string_view key, std::string_view value) const {
    if (effect != KeyEffect::refused || is_usual(value)) return {};
    return Error(Errc::invalid_argument, std::string(key) + ": " + std::string(reason) +
                                             "; remove the key to run without it");
  }
};

}  // namespace faultline
