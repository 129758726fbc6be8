#include "tests/support/mutant_under_test.h"

#include <cstdio>
#include <cstdlib>

#include "base/mutant.h"

namespace faultline {

bool choose_mutant_under_test() {
  const char* name = std::getenv("FAULTLINE_MUTANT");
  if (name == nullptr) return true;
  for (const MutantCard& card : mutant_cards) {
    if (card.name == name) mutant_under_test = card.mutant;
  }
  if (!mutant_under_test) std::fprintf(stderr, "FAULTLINE_MUTANT: base/mutant.h has no mutant '%s'\n", name);
  return mutant_under_test.has_value();
}

}  // namespace faultline
