// The life of a check, as two state machines. Pure.
//
// CheckPhase is the wait for the last results of all checks, after the input and the faults:
//
//   awaiting_quiet --false--> awaiting_true --true--> confirming --true--> done
//
// A false result always leads back to awaiting_true. A true first result ends the wait, and so does
// the end of the time. In a run that waits the whole settle time, a true result leads to settling.
//
// CheckStep is one run of one check, which may execute its command twice.
#pragma once

#include <cstdint>

namespace faultline::harness {

enum class CheckOutcome : std::uint8_t {
  holds,
  violated,
  broken,  // The check could not run.
};

enum class CheckPhase : std::uint8_t { awaiting_quiet, awaiting_true, confirming, settling, done };

/// The results of all checks at one time.
struct CheckRound {
  CheckOutcome outcome = CheckOutcome::holds;
  bool settles = false;  // See QuietLimits.
  bool is_out_of_time = false;
  int false_results = 0;  // Of this round and the earlier ones.
};

/// Requires: the phase is not `done`.
CheckPhase next_phase(CheckPhase phase, const CheckRound& round);

enum class CheckStep : std::uint8_t {
  first,
  repeating,  // A request that was on its way may have landed between two queries.
  unlocking,  // The services go on, because one that stands still may hold a lock.
  counted,
  skipped,
};

/// What a fault may have done to one execution of a check.
enum class FaultExposure : std::uint8_t {
  none,
  earlier,  // The check has called a service, whose connections an earlier fault may have broken.
  current,
};

struct CheckExecution {
  CheckOutcome outcome = CheckOutcome::holds;
  bool is_sample = false;   // It has run before the end, because it must always hold.
  bool may_repeat = false;  // It must always hold, and the services were paused.
  FaultExposure exposure = FaultExposure::none;
  bool has_failed_request = false;  // A service has sent it a server error, or no response.

  /// Returns whether a false result may show only that a service has not recovered yet.
  bool is_in_doubt() const { return has_failed_request && exposure != FaultExposure::none; }
};

inline bool is_last_step(CheckStep step) {
  return step == CheckStep::counted || step == CheckStep::skipped;
}

/// Requires: the step is not the last one.
CheckStep next_step(CheckStep step, const CheckExecution& execution);

}  // namespace faultline::harness
