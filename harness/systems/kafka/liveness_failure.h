// A LivenessFailure describes the progress that a healed cluster has failed to make. It becomes a
// finding of the rule "no-progress".
#pragma once

#include <string>

#include "checkers/subject.h"

namespace faultline::harness {

struct LivenessFailure {
  std::string variant{};  // The finding's variant, or an empty string if there is no failure.
  std::string text{};
  checkers::Subject partition{};

  bool empty() const { return variant.empty(); }
};

}  // namespace faultline::harness
