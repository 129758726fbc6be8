// Verdicts for programs: one JSON object per verdict, with the same content as the text report.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "checkers/history.h"
#include "checkers/verdict.h"

namespace faultline::reports {

/// {"verdict", "reason", "anomalies", "findings", "tested"}. `history`: as of finding_json().
nlohmann::ordered_json verdict_json(const checkers::Verdict& verdict, const checkers::LogHistory* history);

/// How much was tested: an object with a member for each one of `did`.
nlohmann::ordered_json vacuity_json(const checkers::Vacuity& did);
/// Requires: made by vacuity_json().
checkers::Vacuity vacuity_from(const nlohmann::ordered_json& json);

}  // namespace faultline::reports
