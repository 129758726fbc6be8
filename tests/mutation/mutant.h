// The switch of the mutants. overlay.py copies this file to lib/base/ in the mutated tree, and includes it where it is needed.
#pragma once

#include <cstdlib>
#include <string_view>

namespace faultline {

/// Whether the environment variable FAULTLINE_MUTANT names this mutant.
inline bool mutant(std::string_view name) {
  static const char* const variable = std::getenv("FAULTLINE_MUTANT");
  static const std::string_view chosen = variable == nullptr ? "" : variable;
  return name == chosen;
}

}  // namespace faultline
