#include "app/check/check_states.h"

#include "base/check.h"

namespace faultline::harness {

CheckPhase next_phase(CheckPhase phase, const CheckRound& round) {
  using enum CheckPhase;
  constexpr int attempts_to_run = 3;
  ENSURE(phase != done);
  if (round.is_out_of_time) return done;

  if (round.outcome == CheckOutcome::broken && round.false_results >= attempts_to_run) return done;
  if (round.outcome != CheckOutcome::holds) return awaiting_true;
  if (round.settles) return settling;
  return phase == awaiting_true ? confirming : done;
}

CheckStep next_step(CheckStep step, const CheckExecution& execution) {
  using enum CheckStep;
  ENSURE(!is_last_step(step));
  const bool is_broken = execution.outcome == CheckOutcome::broken;
  if (step == first && execution.may_repeat && execution.outcome != CheckOutcome::holds)
    return is_broken ? unlocking : repeating;
  if (!execution.is_sample) return counted;

  if (execution.exposure == FaultExposure::current) return skipped;
  if (execution.exposure == FaultExposure::earlier && is_broken) return skipped;
  if (execution.is_in_doubt() && execution.outcome == CheckOutcome::violated) return skipped;
  // While the services went on, the sample has not seen one state of the system.
  return step == unlocking && !is_broken ? skipped : counted;
}

}  // namespace faultline::harness
