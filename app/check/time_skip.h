// Decides when the clocks of an idle program may jump ahead, and how far. Pure.
//
// Two hours of an idle consumer and its brokers take too long to simulate. So the program's
// clocks jump at each tick, and the brokers' timers do not. No timeout may expire by that:
//
// - Skipping begins only after the timers that a fault has started in the brokers have run out.
// - A step is shorter than each timeout that the client has stated, and the client gets a tick of
//   ordinary time for its heartbeats after each step.
// - The run shortens a step that would outlast a session, and takes none while a request waits for
//   its response or a transaction is open.
//
// docs/internals/design/app.md#settle-time has the reasons and limits.
#pragma once

#include "app/trace/expectation.h"
#include "app/trace/trace_view.h"

namespace faultline::harness {

/// A shorter step would save little.
inline constexpr Duration skip_step_min = 500ms;

/// Returns how far the program's clocks may jump now, or zero if it has not been idle for long.
Duration skip_step(const AppTrace& trace, const Expectation& expectation, Time now);
/// Returns the longest jump after which no timeout that the client has stated or shown expires.
Duration step_within_timeouts(TraceView<const RunTrace, const WireTrace> trace);

}  // namespace faultline::harness
