// When a program has done all that it will do, and when it has stalled. Pure.
//
// Silence alone does not end a run, because a program may hold records for minutes before it writes them. A program is done when
// it has written all that is expected, or when it has committed all its input and the timeouts of its sends have passed.
#pragma once

#include <cstdint>

#include "base/time.h"

namespace faultline::harness {

struct Observation;

/// How long the harness waits for a program. All of them include the longest wait of its run without faults.
struct WaitLimits {
  Duration surplus;     // for further output, when all that is expected is there
  Duration retry;       // the same, if a send has had no acknowledgement, or if only a process that has ended had the input
  Duration commit;      // for the commit of the last input
  Duration send;        // for output whose input is committed
  Duration standstill;  // a longer time without progress is a warning
  Duration stall;       // a longer time without progress is a failure
};

/// `baseline`: nullptr for the first run without faults.
WaitLimits wait_limits_for(const Observation* baseline, bool in_real_time);

/// A program at one instant after the faults have ended.
struct ProgramStatus {
  bool has_finished = false;        // each instance has exited with status 0, and is not started again
  bool has_input_ended = false;     // the harness has written all of it
  bool has_consumed_input = false;  // it has committed as much as without faults. If it never commits: it has fetched all
  bool has_all_output = false;      // false in the first run without faults, which expects nothing
  bool forbids_surplus = false;     // further output could still break the guarantee
  bool may_send_again = false;      // a running process has sent records that were never acknowledged
  bool may_hold_records = true;     // a running process may have the input of a record that is missing
  Duration silence{};               // since it last started, got input or sent output
  Duration standstill{};            // since it last made progress, while the cluster could serve
};

enum class Completion : std::uint8_t { working, done, stalled };

Completion completion_of(const ProgramStatus& status, const WaitLimits& limits);

}  // namespace faultline::harness
