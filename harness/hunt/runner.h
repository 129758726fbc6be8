// Executes the runs of a hunt in separate processes. A run that crashes its process, or that never
// ends, is a finding like any other.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/result.h"
#include "checkers/impact.h"
#include "harness/hunt/episodes.h"
#include "harness/hunt/strategies.h"
#include "harness/run/result.h"
#include "reports/statistics.h"

namespace faultline::harness {

/// The findings of a run that count as one cause. The members mean the same as in Cause.
struct HuntViolation {
  std::vector<std::string> symptoms;
  std::string rule;
  std::string variant;
  std::string sentence;
};

/// The results that a hunt keeps from one run.
struct HuntOutcome {
  /// Maps each state to the workload time, in nanoseconds, at which it was reached.
  std::map<std::uint64_t, std::int64_t> states;
  std::vector<std::string> probes;
  std::uint64_t events = 0;
  std::int64_t simulated_ns = 0;
  RunCost cost;
  RunResult::Outcome verdict = RunResult::Outcome::unknown;
  /// Why the run has no verdict. It is empty if its random faults have left the fault model.
  std::string undecided;
  std::vector<std::string> effective_faults;  // See RunResult.
  bool has_failed_check = false;              // See RunResult.
  bool has_excused_exit = false;              // See Exemption::Kind.
  std::string refusal;                        // See RunResult.
  checkers::Impact impact;
  reports::Statistics statistics;
  // These fields mean the same as in Cause. They are empty unless the run failed.
  std::vector<std::string> symptoms;
  std::string rule;
  std::string variant;
  std::string sentence;
  /// The run's other causes: self-contained findings, and the further rules that a library breaks.
  std::vector<HuntViolation> further;
};

/// The outcomes in the order of the runs. A run that was not made has nullopt.
using HuntOutcomes = std::vector<std::optional<HuntOutcome>>;

struct Runner {
  unsigned jobs = 1;
  bool until_failure = false;  // Stop waiting for the other runs once one has failed.
  std::function<bool()> stop;  // The runner polls this function several times a second.
  /// run() calls this as soon as a run has ended whose servers or whose suspect are programs.
  std::function<void(const Attempt&, const HuntOutcome&)> on_outcome = [](const Attempt&,
                                                                          const HuntOutcome&) {};

  /// Errors (run() and fork()): resource_exhausted: no process could be started.
  Result<HuntOutcomes> run(std::span<const Attempt> attempts) const;
  /// Runs `trunk` up to the branch point, and then forks once for each branch.
  Result<HuntOutcomes> fork(const Attempt& trunk,
                            const std::vector<harness::Branch>& branches) const;
};

}  // namespace faultline::harness
