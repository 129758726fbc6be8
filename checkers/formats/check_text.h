// Checks a history that is given as text, with a checker chosen by name. It serves callers that
// have no file and need only the verdict.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "checkers/linearizability/result.h"
#include "checkers/verdict.h"

namespace faultline::formats {

struct TextOptions {
  std::string initial{};  // In the syntax of `check --initial`. Empty if objects start empty.
  /// The limits of the search. If it names processes, a short witness is described with them.
  linearizability::Options search{};
  bool needs_observation = false;  // If true, a history of only writes has tested too little.
};

/// Checks a whole history in the format `json` (one event per line) with the checker that `--model`
/// calls `name`. Witnesses of findings are operation numbers, counted from 0 in invocation order. A
/// history that proves nothing, such as an empty history, is `unknown`. A name in `tolerated` that
/// is not an anomaly of this checker has no effect.
///
/// Errors: invalid_argument if there is no such checker; malformed, as "history:LINE:COLUMN: what
/// was expected".
Result<checkers::Verdict> check_text(std::string_view name, std::string_view json_lines,
                                     std::span<const std::string> tolerated,
                                     const TextOptions& options = {});

/// Returns the names that check_text() and `--model` accept, without their synonyms.
std::vector<std::string_view> checker_names();

}  // namespace faultline::formats
