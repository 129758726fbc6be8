// The brokers of `run --real`. They get the settings that they would have in the simulator, and are
// set up with the commands of an operator.
#pragma once

#include <memory>

#include "harness/run/run.h"
#include "harness/run/servers.h"

namespace faultline::harness {

std::unique_ptr<Servers> add_real_brokers(Run& run);

}  // namespace faultline::harness
