// Turns the [service.NAME] tables of a test into the programs of its scenario.
#pragma once

#include "app/cli/app/app.h"

namespace faultline::cli {

/// `programs` has the program of the options, and then those of --with. If the first one has no
/// command, it becomes the service that its `reads` names, or else the first one. Errors:
/// invalid_argument.
Result<> add_services(const AppOptions& options, std::vector<harness::Program>& programs);

}  // namespace faultline::cli
