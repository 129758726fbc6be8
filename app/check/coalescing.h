// Decides for how long the timers of a waiting program may be held back. Pure.
//
// An idle client wakes hundreds of times a second, and each wake-up costs several stops of its
// process. So while nothing moves after a fault, the run coalesces timers, as an operating system
// does to save power: they fire together in a short window, and then rest. Data from the network
// still wakes a program at once. No verdict may change by that:
//
// - A rest is a small part of the silence before it, so no wait becomes much longer.
// - It is a small part of each timeout that the client has stated, or has shown in a baseline.
// - A program whose retries would become rarer does not rest (trace/retries.h).
// - Nor does one that may be working or starting, for as long as that took in the baseline.
//
// The search confirms each failure without coalescing.
#pragma once

#include "app/trace/expectation.h"
#include "app/trace/trace_view.h"

namespace faultline::harness {

/// Timers fire on time for this long after each rest.
inline constexpr Duration timer_window = 10ms;
/// A rest ends at a tick of the run, so a shorter one is not possible.
inline constexpr Duration rest_min = 100ms;
inline constexpr Duration rest_max = 2s;

/// Returns how long a rest that begins now may last, or zero. `moved` is when a record last moved,
/// or a process or a fault began or ended.
Duration timer_rest(TraceView<const RunTrace, const ProcessTrace, const WireTrace> trace,
                    const Expectation& expectation, Time moved, Time now);

}  // namespace faultline::harness
