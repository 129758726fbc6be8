// Selects the active mutant. overlay.py copies this file to lib/base/ in the mutated tree, and
// includes it where it is needed.
#pragma once

#include <cstdlib>
#include <string_view>
#include <type_traits>

namespace faultline {

/// Returns whether `name` is the active mutant.
inline bool is_chosen_mutant(std::string_view name) {
  static const char* const variable = std::getenv("FAULTLINE_MUTANT");
  static const std::string_view chosen = variable == nullptr ? "" : variable;
  return name == chosen;
}

/// Returns whether the environment variable FAULTLINE_MUTANT names this mutant. A constexpr
/// function may call this function. The result is false in every compile-time evaluation, including
/// `const bool on = mutant(...)`.
constexpr bool mutant(std::string_view name) {
  return !std::is_constant_evaluated() && is_chosen_mutant(name);
}

}  // namespace faultline
