// Finds when a failure was decided. The curve gives, for each instant, the probability of the
// failure given the run up to that instant.
//
// The curve is measured at evenly spaced instants, and just before and after each fault. The
// interval with the steepest rise is then bisected repeatedly.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "harness/scenario/scenario.h"
#include "reports/explanation.h"

namespace faultline::harness {

/// Returns whether each branch fails, or nothing for a branch that was not run.
using RunBranches =
    std::function<std::vector<std::optional<bool>>(const std::vector<harness::Branch>& branches)>;

struct CurvePlan {
  std::vector<Duration> injection_times{};  // The injection times of the faults to examine closely.
  Duration faults_until{};  // After this time, a fault-free branch equals the planned branch.
  Duration end{};
  std::uint32_t branches = 1;  // The number of branches per kind and instant.
};

std::vector<reports::Outlook> measure_curve(const CurvePlan& plan, const RunBranches& run);

/// Returns the interval in which the failure rate of fault-free branches rises most. Returns
/// nothing if no rise reaches 25 percentage points.
std::optional<reports::Decision> decision_in(const std::vector<reports::Outlook>& curve);

}  // namespace faultline::harness
