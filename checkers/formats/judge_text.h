// A whole history as text, judged by a checker that is named: for callers that have no file and need only the verdict.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "checkers/verdict.h"

namespace faultline::formats {

/// Judges a whole history in the format `json` (an event a line) by the checker that `--model` calls `name`. Witnesses of
/// findings are numbers of operations, counted by their invocations from 0. A history that proves nothing is `unknown`, also an
/// empty one. A name in `tolerated` that is no anomaly of this checker has no effect.
///
/// Errors: invalid_argument if there is no such checker; malformed, as "history:LINE:COLUMN: what was expected".
Result<checkers::Verdict> judge_text(std::string_view name, std::string_view json_lines, std::span<const std::string> tolerated);

/// The names that judge_text() and `--model` take, without their synonyms.
std::vector<std::string_view> checker_names();

}  // namespace faultline::formats
