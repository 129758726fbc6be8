// Builds the scenario from the options of `faultline app`. The scenario has three brokers with the
// settings that Kafka's documentation recommends, the application, and the programs of --with. It
// has no faults yet.
#pragma once

#include "app/cli/app/app.h"

namespace faultline::cli {

/// The scenario's first program is the application from the command line. The values of --env and
/// --login go into the environment of this process. Errors: invalid_argument, naming the option.
Result<harness::Scenario> fault_free_scenario(const AppOptions& options);

}  // namespace faultline::cli
