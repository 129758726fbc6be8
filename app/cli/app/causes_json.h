// The causes of a failure in the result of `app --json`, each with its history and its lines.
#pragma once

#include <nlohmann/json.hpp>
#include <span>

#include "reports/explanation.h"

namespace faultline::cli {

/// Adds `causes`. `failure` itself gets the history and the lines of the first one.
void add_causes(nlohmann::ordered_json& failure, std::span<const reports::CauseGroup> groups);

}  // namespace faultline::cli
