// Tells the checker which state of the brokers can have expired in a run, by the settings in force
// and by the errors of the brokers' clocks. checkers/log/expiry.h applies these times.
#pragma once

#include "base/time.h"
#include "checkers/log/check_log.h"
#include "harness/systems/kafka/run_state.h"

namespace faultline::harness {

/// How much older than it is a server's clocks can have made something look so far.
struct ClockError {
  Duration of_rate{};   // From clocks that drift or stand still.
  Duration of_steps{};  // From steps of the wall clock that a broker believes.
};
ClockError server_clock_error(const RunState& state);

/// Returns whether a fault of the scenario may hit the clock of a server, and not only of a client.
bool has_wrong_server_clocks(const RunState& state);

/// Adds the times that can have passed in this run.
void promise_expiries(const RunState& state, checkers::LogPromises& promises);

}  // namespace faultline::harness
