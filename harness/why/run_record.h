// RunRecord holds the events and violations of one run. They are collected from the process that
// executed the run, even if that process died.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "harness/run/run.h"
#include "harness/shrink/reason.h"
#include "harness/why/violation.h"

namespace faultline::harness {

/// Times count from the end of the set-up, as those of the scenario do.
struct RunRecord {
  std::vector<RunEvent> events;  // The events, in chronological order.
  /// The first violation of each rule in `outcome`, or else of each loss that the run tolerates.
  /// Causes come before their consequences.
  std::vector<Violation> violations;
  RunOutcome outcome;
  Duration set_up_time{};
  Duration simulated{};            // The simulated time, including the set-up.
  std::uint64_t trace_events = 0;  // The number of trace events that the simulator produced.
  std::string last_words;          // The stderr output of the process, if the process died.

  /// Returns the first violation of `rule`, or nullptr if there is none.
  const Violation* violation_of(std::string_view rule) const;
  /// Returns what a report on `rule` is about. It is empty if that rule is not violated.
  reports::ReportSubject subject_of(std::string_view rule) const;
};

/// Returns the subject that identifies the events of the fault `id`.
inline Subject fault_subject(std::string id) { return {"fault", std::move(id)}; }

struct RecordedRun {
  RunRecord record;
  RunResult result;
  reports::Diagram captured;  // Its times are those of the world's clock.
};

/// Runs the seed here. `watching` may have listeners for events, the beginning and ticks.
/// `keeps_message` chooses the messages to capture, by when they are sent.
RecordedRun record_in_this_process(const Scenario& scenario, std::uint64_t seed,
                                   const RunOptions& watching,
                                   const std::function<bool(Time)>& keeps_message);

/// Runs the seed in a separate process.
/// Requires: `sampled` is a sampled scenario.
/// Errors: resource_exhausted (no process could be started).
Result<RunRecord> record_run(const Scenario& sampled, std::uint64_t seed);

}  // namespace faultline::harness
