// Verdicts for programs: one JSON object per verdict, with the same content as the text report.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "checkers/history.h"
#include "checkers/verdict.h"

namespace faultline::reports {

/// Returns {"verdict", "reason", "anomalies", "findings", "tested"}. `history` is as in
/// finding_json().
nlohmann::ordered_json verdict_json(const checkers::Verdict& verdict,
                                    const checkers::LogHistory* history);

/// Returns how much was tested, as an object with one member for each field of `did`.
nlohmann::ordered_json vacuity_json(const checkers::Vacuity& did);

}  // namespace faultline::reports
