// These pure functions decide when each record of a program's input is written.
//
// Most bugs appear only while the program is busy, and a stall appears only if input remains. So
// the default input has three parts:
//
//   before the faults   a backlog, and then three periods. Each has an even flow, and ends with a
//                       burst. If the program commits on a timer, a period is one interval of that
//                       timer, and the burst comes just before the commit
//   during the faults   an even flow until the scenario's duration is over
//   after the faults    an even flow for a second
//
// Runs that differ only in duration are identical until the second part begins.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "base/time.h"

namespace faultline::harness {

struct AppTrace;

/// The durations that pace the input. The defaults apply to the first run, which measures the
/// program.
struct InputTiming {
  Duration period = 4s;
  /// How long before a commit the burst is written. Unset if the program commits after its work and
  /// not on a timer.
  std::optional<Duration> commit_lead{};
  /// If false, the whole input arrives as it does without faults.
  bool waits_for_faults = true;
};

/// Measures the program's commit interval and pace in a fault-free run.
InputTiming measure_timing(const AppTrace& seen);

struct InputStep {
  enum class Cue : std::uint8_t { pause, commit, end_of_faults };

  Cue cue = Cue::pause;
  Duration time{};  // The pause after the previous step, or the lead time before the next commit.
  std::size_t end = 0;  // The step writes all unwritten records before this index.
  bool is_burst = false;
};

/// `duration` is the scenario's duration.
std::vector<InputStep> default_schedule(std::size_t records, const InputTiming& timing,
                                        Duration duration);
/// Returns the schedule for `input_flows`. All between the backlog and the last part comes evenly
/// over `duration`.
std::vector<InputStep> flowing_schedule(std::size_t records, Duration duration);
/// Returns the schedule for an explicit `input_time`, which has eight bursts.
std::vector<InputStep> schedule_over(std::size_t records, Duration input_time);

/// Returns the index of the record with which the first burst of the default schedule begins.
std::size_t first_burst_after_backlog(std::size_t records);
/// Returns the number of records in the first part of the default schedule.
std::size_t records_before_faults(std::size_t records);

/// Returns the first time at or after `now` that precedes a timer tick by `lead`. Requires:
/// `interval` is positive.
Time before_next_tick(Time last_tick, Duration interval, Duration lead, Time now);

}  // namespace faultline::harness
