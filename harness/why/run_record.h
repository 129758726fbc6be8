// RunRecord: the events and violations of one run, brought back from the process that made it, even if that process died.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "harness/shrink/reason.h"
#include "harness/why/violation.h"

namespace faultline::harness {

/// Times count from the end of the set-up, as those of the scenario do.
struct RunRecord {
  std::vector<RunEvent> events;  // in the order of time
  /// The first violation of each rule in `outcome`. Causes come before their consequences.
  std::vector<Violation> violations;
  RunOutcome outcome;
  Duration set_up_time{};
  Duration simulated{};            // including the set-up
  std::uint64_t trace_events = 0;  // how many the simulator made
  std::string last_words;          // what a process that died has written to stderr

  /// nullptr if the rule is not broken.
  const Violation* violation_of(std::string_view rule) const;
};

/// The subject of the events of the fault with this id.
inline Subject fault_subject(std::string id) { return {"fault", std::move(id)}; }

/// Runs the seed in a separate process. Requires: `drawn` was sampled. Errors: resource_exhausted:
/// no process could be started.
Result<RunRecord> record_run(const Scenario& drawn, std::uint64_t seed);

}  // namespace faultline::harness
