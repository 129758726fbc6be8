// Chooses the profiles of `faultline hunt --library`.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "base/result.h"
#include "harness/system.h"

namespace faultline::cli {

/// Returns the names of the library's profiles whose workloads its installed release can run. The
/// library's command tells them. Errors: a message for the user.
Result<std::vector<std::string>> profiles_of_library(const harness::System& system,
                                                     const std::string& library);

/// Checks that the `chosen` profiles test this library. Errors: a message for the user.
Result<> check_focus_of_library(const harness::System& system, const std::string& library,
                                std::span<const harness::Scenario> chosen);

}  // namespace faultline::cli
