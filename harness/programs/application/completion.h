// Pure functions that decide whether a program has finished its work or has stalled.
//
// Silence alone does not end a run, because a program may hold records for minutes before it writes
// them. A program is done when it has written all that is expected, or when it has committed all
// its input and the timeouts of its sends have passed.
#pragma once

#include <cstdint>

#include "base/time.h"

namespace faultline::harness {

struct Observation;

/// How long the harness waits for a program. Each limit includes the longest wait in the program's
/// fault-free run.
struct WaitLimits {
  Duration surplus;  // The wait for extra output after all expected output has arrived.
  /// The wait for a possible retry. It applies after an unacknowledged send, or when no running
  /// process can still hold the missing records.
  Duration retry;
  Duration commit;      // The wait for the commit of the last input.
  Duration send;        // The wait for output whose input is committed.
  Duration standstill;  // A longer time without progress causes a warning.
  Duration stall;       // A longer time without progress is a failure.
};

/// `baseline` is nullptr for the first fault-free run.
WaitLimits wait_limits_for(const Observation* baseline, bool in_real_time);

/// A program at one instant after the faults have ended.
struct ProgramStatus {
  /// Whether every instance has exited with status 0 and will not be restarted.
  bool has_finished = false;
  bool has_input_ended = false;  // The harness has written all input.
  /// The program has committed as much as in the fault-free run. For a program that never commits,
  /// this means that it has fetched all input.
  bool has_consumed_input = false;
  /// This flag is false in the first fault-free run, whose expected output is unknown.
  bool has_all_output = false;
  bool forbids_surplus = false;  // Whether further output could still break the guarantee.
  /// Whether a running process has sent records that were never acknowledged.
  bool may_send_again = false;
  /// Whether a running process may still hold the input of a missing record.
  bool may_hold_records = true;
  Duration silence{};  // The time since the program last started, received input or sent output.
  /// The time since the program last made progress, counted while the cluster could serve.
  Duration standstill{};
};

enum class Completion : std::uint8_t { working, done, stalled };

Completion completion_of(const ProgramStatus& status, const WaitLimits& limits);

}  // namespace faultline::harness
