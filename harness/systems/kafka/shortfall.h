// Shortfall: the progress that a healed cluster owes and has not made. It becomes a finding of the rule "no-progress".
#pragma once

#include <string>

#include "checkers/subject.h"

namespace faultline::harness {

struct Shortfall {
  std::string variant{};  // of the finding; empty: nothing is missing
  std::string text{};
  checkers::Subject partition{};

  bool empty() const { return variant.empty(); }
};

}  // namespace faultline::harness
