// Decides when the checks of a system run, and what their results mean. Pure.
//
// Most invariants are false while messages are on their way, and one that is true may fail again
// through a late duplicate. So only the last result counts: the checks run when the system is
// quiet, and one that is false gets the whole settle time.
#pragma once

#include "app/check/check_states.h"
#include "app/check/verdict.h"

namespace faultline::harness {

struct QuietLimits {
  Duration settle{};
  Duration silence{};    // So long after its last work, a system is taken to be quiet.
  Duration recovery{};   // A retry or a redelivery may come so long after the faults.
  Duration busy{};       // A system that works for longer than this will not become quiet.
  bool settles = false;  // Even checks that hold get the settle time.
  std::set<std::string> background{};  // The transfers that never end, such as heartbeats.
};

QuietLimits quiet_limits_for(std::span<const Expectation> expectations);

/// Returns when a service last moved data, apart from the background.
Time last_work(const SystemTrace& trace, const QuietLimits& limits);

CheckOutcome outcome_of(const CheckResult& result);

/// The wait after the input and the faults. All times are the world's.
class CheckSchedule {
 public:
  /// Requires: the arguments outlive this object, and the input has ended.
  CheckSchedule(const SystemTrace& trace, const QuietLimits& limits, bool had_faults)
      : trace_(trace), limits_(limits), since_(*trace.input_ended), had_faults_(had_faults) {}

  /// `last_start` is when a process of a service last began.
  bool is_due(Time now, Time last_start) const;
  /// Takes the results that the trace has now. Returns: whether they are the last ones.
  bool take_results(Time now, Time last_start);
  bool has_settled(Time now) const {
    return now >= trace_.skipped.deadline(since_, limits_.settle);
  }

 private:
  bool is_out_of_time(Time now, Time last_start, bool holds) const;
  /// `recovered` is when the faults ended, or when the checks became true.
  bool is_quiet(Time now, Time recovered, Duration recovery) const;

  const SystemTrace& trace_;
  const QuietLimits& limits_;
  const Time since_;
  const bool had_faults_;

  CheckPhase phase_ = CheckPhase::awaiting_quiet;
  Time last_run_{};
  int false_results_ = 0;
};

struct SystemVerdict {
  std::vector<std::string> broken{};  // The names of those checks.
  bool is_stall = false;
  std::vector<std::string> doubts{};  // Each says why the run is inconclusive.
};

/// `is_disturbed` says that a fault has changed the input, so the user's rules may not apply.
SystemVerdict check_system(const SystemTrace& trace, bool is_disturbed);

/// Turns the failures that further work could have repaired into doubts. `reason` says why a
/// service is not to blame if it has left work undone.
void excuse_unfinished_work(SystemVerdict& verdict, const SystemTrace& trace,
                            const std::string& reason);

}  // namespace faultline::harness
