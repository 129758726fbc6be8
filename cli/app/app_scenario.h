// The scenario that the options of `faultline app` describe: three brokers with the settings that Kafka's documentation
// recommends, the application, the programs of --with, and no fault yet.
#pragma once

#include "cli/app/app.h"

namespace faultline::cli {

/// The scenario's first program is the application from the command line. The values of --env and
/// --login go into the environment of this process. Errors: invalid_argument, naming the option.
Result<harness::Scenario> fault_free_scenario(const AppOptions& options);

}  // namespace faultline::cli
