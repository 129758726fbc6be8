// The causal chain consists of about a dozen events of a run that lead to one violation.
//
// It is a pure function of the typed fields of events, and knows no system. docs/testing/why.md has
// its rules.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "harness/why/violation.h"
#include "reports/explanation.h"

namespace faultline::harness {

/// `events` are sorted by time. `decided` is what the branches of the run have shown, if they were
/// run.
std::vector<reports::Cause> causal_chain(std::span<const RunEvent> events,
                                         const Violation& violation,
                                         std::optional<reports::Decision> decided = {});

}  // namespace faultline::harness
