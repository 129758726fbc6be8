// The outcome that a run has in the conclusion of a command, and in its report.
#pragma once

#include "harness/run/result.h"
#include "reports/conclusion.h"

namespace faultline::harness {

/// `verdict` is RunResult::verdict(). What the scenario expects is not taken into account.
constexpr reports::Outcome reported_outcome(RunResult::Outcome verdict) {
  switch (verdict) {
    case RunResult::Outcome::valid: return reports::Outcome::passed;
    case RunResult::Outcome::safety: return reports::Outcome::failed;
    case RunResult::Outcome::liveness: return reports::Outcome::liveness_violated;
    case RunResult::Outcome::vacuous: return reports::Outcome::tested_nothing;
    case RunResult::Outcome::unknown: return reports::Outcome::no_verdict;
    case RunResult::Outcome::internal: break;
  }
  return reports::Outcome::error;
}

}  // namespace faultline::harness
