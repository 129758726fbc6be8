// When a failure was decided: its probability, given the run up to an instant, as a function of that instant.
//
// Instants are spread evenly, and lie right before and after the faults. The steepest step is then halved again and again.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "harness/scenario/scenario.h"
#include "reports/explanation.h"

namespace faultline::harness {

/// For each branch whether it fails; nothing for those that were not run.
using RunBranches = std::function<std::vector<std::optional<bool>>(const std::vector<harness::Branch>& branches)>;

struct CurvePlan {
  std::vector<Duration> strikes{};  // of the faults that are worth a closer look
  Duration faults_until{};          // later, a calm branch is the planned one
  Duration end{};
  std::uint32_t branches = 1;  // of each kind, for each instant
};

std::vector<reports::Outlook> measure_curve(const CurvePlan& plan, const RunBranches& run);

/// The steepest step of the calm branches; nothing if there is none of a quarter or more.
std::optional<reports::Decision> decision_in(const std::vector<reports::Outlook>& curve);

}  // namespace faultline::harness
