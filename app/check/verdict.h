// The verdict on one application in one run. It is a pure function of the trace and the
// expectation, and has no sentences: explain/ puts it into words.
#pragma once

#include "app/check/difference.h"
#include "app/check/pending.h"
#include "app/trace/trace_view.h"

namespace faultline::harness {

enum class AppOutcome : std::uint8_t { held, broken, inconclusive };

/// A standstill that ends from `healing_delay` before the healing until `recovery_time` after it
/// may have been ended by the healing. A client notices within that time that a broker is back.
inline constexpr Duration healing_delay = 5s;
inline constexpr Duration recovery_time = 70s;

struct AppVerdict {
  AppOutcome outcome = AppOutcome::held;
  FailedInputs failed;
  Difference difference;
  std::set<Doubt> doubts;
  bool is_stall = false;    // The program has stalled, for good or for longer than it may.
  bool is_stuck = false;    // It still had work when the run ended, whoever is to blame.
  bool is_blocked = false;  // It is stuck after a Disturbance, which is no stall.
  bool has_settled = false;
  std::vector<Warning> warnings;
};

/// Returns the verdict on the application at `index`. Requires: the run is over, and is no
/// baseline.
AppVerdict check(std::span<const TracedApp> applications, std::size_t index);

/// By default, the only warning that fails a run is output from aborted input, and only if the
/// guarantee is not at-least-once.
bool is_failure(const Program& program, Warning warning);

/// Returns the warnings that an event in this period causes. The others concern a whole run.
std::vector<Warning> warnings_during(
    TraceView<const RunTrace, const ProcessTrace, const WireTrace> trace, Period period);

/// Returns the first process that hung after SIGTERM while the servers were available, or nullptr.
const ProgramStart* first_hung_start(TraceView<const RunTrace, const ProcessTrace> trace,
                                     Period period = {});
/// Returns the first process whose mere SIGTERM has added duplicates in its turn, or nullptr.
const ProgramStart* first_duplicating_stop(TraceView<const RunTrace, const ProcessTrace> trace,
                                           Period period = {});
/// Returns the ids that a producer confirms in the baseline, and has not confirmed in this run.
std::set<std::string> unconfirmed_ids(const ProcessTrace& trace, const Expectation& expectation);

}  // namespace faultline::harness
