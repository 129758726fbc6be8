// Decides whether a program has caught up after the fault of a turn (trace/turn.h). Pure.
//
// A later fault could hide what this one has done: a kill makes the broker deliver stalled input
// again, a restart revives a dead thread, and later input overwrites a wrong value. So the next
// turn begins only when all input is acknowledged, and the output is that of the baseline at the
// end of the same turn.
#pragma once

#include "app/check/difference.h"

namespace faultline::harness {

struct CatchUp {
  enum class State : std::uint8_t {
    waiting,
    watching,  // All is there, but output may still follow that the guarantee forbids.
    done,
    /// More waiting cannot help, or the program has already had a long standstill.
    failed,
  };

  State state = State::waiting;
  std::size_t duplicated = 0;
  std::size_t dead_letters = 0;
};

/// Returns `whole`, changed to expect only the output up to the end of that turn.
Expectation expect_until(const Expectation& whole, std::size_t turn);

/// `expectation` is a result of expect_until(). Requires: all input of the turn is written.
CatchUp catch_up_of(const AppTrace& trace, const Expectation& expectation, Time now);

/// Returns why a program with this baseline cannot be tested in turns, or an empty string.
std::string_view obstacle_to_turns(const Baseline& baseline);
/// Likewise, for the trace of a run in turns without faults.
std::string_view difference_in_turns(const AppTrace& trace, const Expectation& expectation);

/// Returns an upper limit for all waits in so many turns, apart from those for the end of a fault.
Duration longest_time_of_turns(const Expectation& expectation, std::int64_t turns);

}  // namespace faultline::harness
