// The causal chain consists of about a dozen events of a run that lead to one violation.
//
// The chain depends only on the typed fields of the events, so it works for any system.
// docs/guides/testing/causes.md describes the rules.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "harness/why/violation.h"
#include "reports/explanation.h"

namespace faultline::harness {

/// Returns the chain for `violation`. `events` must be sorted by time. `decided` is the interval in
/// which the failure was decided, if experiments have found it. The chain has every fault of which
/// it is known that the failure needs it: `needed` has their fault_subject().
std::vector<reports::Cause> causal_chain(std::span<const RunEvent> events,
                                         const Violation& violation,
                                         std::optional<reports::Decision> decided = {},
                                         std::span<const Subject> needed = {});

/// Returns whether a link of `chain` stands for `event`.
bool is_in_chain(const RunEvent& event, std::span<const reports::Cause> chain);

}  // namespace faultline::harness
