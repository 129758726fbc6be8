// Loads the part of a debugger that runs inside the program.
#pragma once

#include <cstdint>

#include "app/protocols/debugger_wire.h"
#include "harness/scenario/scenario.h"

namespace faultline::harness {

/// The agent listens here, on the loopback interface of the simulated machine.
inline constexpr std::uint16_t debugger_agent_port = 9779;

/// Returns the scenario with the agent in each start of each application. The agent waits for no
/// debugger, so the scenario's runs are still deterministic.
Scenario with_debugger_agent(Scenario scenario, Debugger debugger);

}  // namespace faultline::harness
