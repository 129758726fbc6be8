// The causal chain: of all facts of a run, the dozen that lead to one violation. A pure function; docs/testing/why.md has its
// rules.
#pragma once

#include <optional>
#include <vector>

#include "harness/why/run_record.h"
#include "reports/explanation.h"

namespace faultline::harness {

/// `decided`: what the futures of the run have shown, if they were run.
std::vector<reports::Cause> causal_chain(const RunRecord& record, const Violation& violation,
                                         std::optional<reports::Decision> decided);

}  // namespace faultline::harness
