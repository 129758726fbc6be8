// Puts warnings and doubts into words. A warning is behaviour under a fault that breaks no
// guarantee, but that an operator would notice. Pure.
#pragma once

#include <string>

#include "harness/app/check/verdict.h"
#include "harness/app/explain/explanation.h"

namespace faultline::harness {

struct ExplainedWarning {
  std::string impact;  // "the program crashed 2 times"
  Explanation cause{};
};

/// Requires: the verdict on the trace has this warning.
ExplainedWarning explain_warning(Warning warning, const AppTrace& seen,
                                 const Expectation& expectation);

/// Returns text such as "the program made no progress for 390 s, although the cluster was
/// available".
std::string standstill_text(Duration length);

/// Returns what could not be decided, and the option that would decide it, if there is one.
std::string doubt_text(const Doubt& doubt);

}  // namespace faultline::harness
