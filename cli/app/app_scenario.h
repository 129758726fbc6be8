// The scenario that the options of `faultline app` describe: three brokers with the settings that Kafka's documentation
// recommends, the application, the programs of --with, and no fault yet.
#pragma once

#include "cli/app/app.h"

namespace faultline::cli {

/// The application of the command line is its first program. The values of --env and --login go into the environment of this
/// process. Errors: invalid_argument, with the option.
Result<harness::Scenario> fault_free_scenario(const AppOptions& options);

}  // namespace faultline::cli
