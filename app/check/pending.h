// Decides when a run is over. Pure.
//
// Silence alone does not end a run, because a program may hold records for a long time, and recover
// them on a timer that no baseline shows. So missing output gets the whole settle time.
#pragma once

#include "app/trace/expectation.h"
#include "app/trace/trace_view.h"

namespace faultline::harness {

inline constexpr Duration default_settle_time = 2h;

/// `baseline` is nullptr for the first baseline.
WaitLimits wait_limits_for(const Program& program, const AppTrace* baseline);

struct Pending {
  enum class Reason : std::uint8_t {
    // If the wait ends with one of these reasons, the program has stalled.
    input_unprocessed,
    commit_missing,  // Or a producer that exits in the baseline still runs.
    confirmation_missing,
    crashing,
    requests_failing,
    // If it ends with one of these, the output decides.
    output_missing,
    output_unknown,  // This is the first baseline.
    surplus_possible,
    output_unread,  // The harness has not read a stream to its end.
  };

  Reason reason;
  /// The harness waits until this time of the world. Progress moves it later, and a skip earlier.
  Time until;

  bool is_stall() const { return reason <= Reason::requests_failing; }
};

/// Returns why the run is not over, or nothing if the program is done. `has_all_output` is the
/// result of the function of that name.
std::optional<Pending> pending(const AppTrace& trace, const Expectation& expectation,
                               bool has_all_output, Time now);

/// The part of pending() that waits for output which the guarantee forbids.
std::optional<Pending> pending_surplus(const AppTrace& trace, const Expectation& expectation,
                                       Time now);

/// Returns whether the program has had the whole settle time since its last progress.
bool has_settled(TraceView<const RunTrace, const ProgressTrace, const InputTrace> trace,
                 const Expectation& expectation, Time now);

/// Returns whether to restart a consumer that has exited with status 0, as a Kubernetes Deployment
/// would.
bool has_work_left(const AppTrace& trace, const Expectation& expectation, Time now);

}  // namespace faultline::harness
