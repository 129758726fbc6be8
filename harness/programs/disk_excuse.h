// Decides whether a fault of its disk explains the failure of a process. Pure.
//
// A server may stop when its disk fails or its files are damaged. But a fault excuses only the
// process that has met it, and a process that has gone on working has got over it. So the failure
// has to follow the fault closely, or has to name it. That makes the fault a possible cause, and a
// control run then tests it (harness/run/control_run.h).
#pragma once

#include <span>
#include <string_view>

#include "base/time.h"
#include "sim/process/machine.h"

namespace faultline::harness {

/// A process that acts within this time of an event is reacting to it.
inline constexpr Duration reaction_time = 500ms;

/// An exit, or a mistake in the log (logged_mistakes.h).
struct ProcessFailure {
  Time at{};                 // On the node's monotonic clock.
  bool was_ready = false;    // Whether this start had become ready.
  bool is_mistake = false;   // It is a programming error, and no orderly exit.
  std::string_view words{};  // What the process has said about it.
  bool is_signal = false;
};

/// Returns whether the words speak of damaged files, or of an error of the disk.
bool names_damage(std::string_view words);

/// Returns whether the words say that the process is about to end.
bool announces_exit(std::string_view words);

/// Returns the fault among `met` that explains the failure, or nullptr.
const sim::process::MetDiskFault* explaining_fault(std::span<const sim::process::MetDiskFault> met,
                                                   const ProcessFailure& failure);

/// Returns whether the failure names an error of the disk that the process has met. Then it cannot
/// occur with a sound disk, and needs no control run.
bool names_met_error(std::span<const sim::process::MetDiskFault> met, std::string_view words);

}  // namespace faultline::harness
