// The experiments that explain one failing run: which parts of its scenario the failure needs, and
// when the failure was decided. docs/guides/testing/causes.md describes the method. All runs use
// separate processes.
#pragma once

#include <cstdint>

#include "harness/why/investigate.h"
#include "harness/why/run_record.h"
#include "reports/explanation.h"

namespace faultline::harness {

/// Runs experiments for up to `budget`, and uses their results to choose the causal chain.
/// `is_minimal` says that shrinking has found that the failure needs every fault.
/// Requires: `record` comes from running `sampled` with `seed`, and `signature` belongs to that
/// record.
reports::Explanation explain(const Scenario& sampled, std::uint64_t seed, const RunRecord& record,
                             const Signature& signature, Duration budget,
                             const InvestigateOptions& options, bool is_minimal = false);

}  // namespace faultline::harness
