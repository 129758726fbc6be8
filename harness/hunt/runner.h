// The runs of a hunt, in processes of their own: a run of which the process dies, or that never ends, is a finding like any
// other.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/result.h"
#include "harness/hunt/strategies.h"
#include "reports/statistics.h"

namespace faultline::harness {

/// What a hunt takes from one run.
struct HuntOutcome {
  std::map<std::uint64_t, std::int64_t> states;  // with the nanoseconds of the workload at which they were reached
  std::vector<std::string> probes;
  std::uint64_t events = 0;
  std::int64_t simulated_ns = 0;
  bool vacuous = false;
  checkers::Harm harm;
  reports::Statistics statistics;
  // As in a Cause; empty unless the run failed.
  std::vector<std::string> symptoms;
  std::string rule;
  std::string sentence;
};

/// In the order of the runs. Nothing for a run that was not made.
using HuntOutcomes = std::vector<std::optional<HuntOutcome>>;

struct Runner {
  unsigned jobs = 1;
  bool until_failure = false;  // no run is waited for once one has failed
  std::function<bool()> stop;  // asked several times a second

  /// Errors, of both: resource_exhausted: no process could be started.
  Result<HuntOutcomes> run(std::span<const Attempt> attempts) const;
  /// Runs `trunk` up to the branches, and forks.
  Result<HuntOutcomes> fork(const Attempt& trunk, const std::vector<harness::Branch>& branches) const;
};

}  // namespace faultline::harness
