// Steps and their outcomes as the JSON of `faultline drive` (docs/reference/steps.md).
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "base/result.h"
#include "harness/steps/driver.h"

namespace faultline::cli {

nlohmann::ordered_json step_json(const harness::ScenarioStep& step);
/// A key whose value is null counts as absent. Errors: invalid_argument, with a message.
Result<harness::ScenarioStep> step_in_json(const nlohmann::ordered_json& json);
nlohmann::ordered_json performed_json(const harness::PerformedStep& performed);

}  // namespace faultline::cli
