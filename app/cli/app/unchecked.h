// Lists all that a test has not compared or not reached. The text, the JSON, JUnit and pytest show
// this one list.
#pragma once

#include <vector>

#include "app/cli/app/app_result.h"

namespace faultline::cli {

/// Each row is one item. Several rows may have the same label.
std::vector<reports::Row> unchecked_in(const AppResult& result);

/// Returns the messages of the required assertions that no run has met, with or without faults.
std::vector<std::string> unmet_assertions(const AppResult& result);

}  // namespace faultline::cli
