// Ends a process whose run computes without letting simulated time pass, such as a server in an
// endless loop. It counts processor time, so a busy machine or a debugger does not set it off.
#pragma once

#include <csignal>

#include "harness/run/run.h"

namespace faultline::harness {

inline constexpr int watchdog_signal = SIGVTALRM;
inline constexpr Duration watchdog_limit = 20s;
/// For a checker, and for the start of servers that are programs.
inline constexpr Duration watchdog_long_limit = 300s;

/// Lets the signal come after this much processor time. A fork does not inherit the timer.
void arm_watchdog(Duration limit);
/// Returns `options` with listeners that arm the watchdog again at each tick.
RunOptions with_watchdog(RunOptions options, Duration limit = watchdog_limit);

}  // namespace faultline::harness
