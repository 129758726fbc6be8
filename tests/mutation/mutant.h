// The switch of the mutants. overlay.py copies this file to lib/base/ in the mutated tree, and includes it where it is needed.
#pragma once

#include <cstdio>
#include <cstdlib>
#include <string_view>
#include <type_traits>

namespace faultline {

/// The file that FAULTLINE_MUTANT_REACHED names is created when the line of the chosen mutant first runs.
inline bool is_chosen_mutant(std::string_view name) {
  static const char* const variable = std::getenv("FAULTLINE_MUTANT");
  static const std::string_view chosen = variable == nullptr ? "" : variable;
  if (name != chosen) return false;
  static const char* const mark = std::getenv("FAULTLINE_MUTANT_REACHED");
  [[maybe_unused]] static const std::FILE* const created = mark == nullptr ? nullptr : std::fopen(mark, "we");
  return true;
}

/// Whether the environment variable FAULTLINE_MUTANT names this mutant. It may stand in a constexpr function, and is false
/// wherever the compiler evaluates it: also in `const bool on = mutant(...)`.
constexpr bool mutant(std::string_view name) { return !std::is_constant_evaluated() && is_chosen_mutant(name); }

}  // namespace faultline
