// Runs the commands of a scenario's [[property]] tables on the history of a run, and turns what
// they print into findings. docs/testing/properties.md has the protocol.
#pragma once

#include "harness/run/run.h"

namespace faultline::harness {

/// Requires: `run.result.history` is complete.
void check_property_commands(Run& run);

}  // namespace faultline::harness
