// Puts warnings and doubts into words. A warning is behaviour under a fault that breaks no
// guarantee, but that an operator would notice. Pure.
#pragma once

#include <string>

#include "app/check/verdict.h"
#include "app/trace/server_log.h"

namespace faultline::harness {

/// Requires: the verdict on the trace has this warning.
ExplainedWarning explain_warning(Warning warning, const AppTrace& seen,
                                 const Expectation& expectation);

/// Returns text such as "the program made no progress for 390 s on its own clock, although ...".
std::string standstill_text(Duration length);

/// Names the last request before a standstill.
Explanation explain_standstill(const AppTrace& seen);

/// Returns what could not be decided, and the option that would decide it, if there is one.
std::string doubt_text(const Doubt& doubt);

}  // namespace faultline::harness
