// The result of the linearizability checker as JSON.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "checkers/linearizability/result.h"

namespace faultline::reports {

/// Returns {"algorithm", "object", "objects", "configurations"}.
/// An invalid history adds "text", "minimal", "left_out" (operations omitted from a witness that is
/// too large to report) and "witness". The witness is a list of {"op", "process", "invoked",
/// "completed" (null: never), "text", "place" (position in the longest order found, from 0; null:
/// none), "stuck"}.
/// An unknown result adds "placed", the number of operations in the longest order found.
nlohmann::ordered_json linearizability_json(const linearizability::Result& result);

}  // namespace faultline::reports
