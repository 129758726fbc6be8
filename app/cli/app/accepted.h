// Says in the result of `faultline app` what has become of each accepted failure.
#pragma once

#include "app/cli/app/app_result.h"

namespace faultline::cli {

/// Returns whether the test has passed with all the runs that its file asks for.
/// For a shard, this is about its own part.
bool is_search_complete(const AppResult& result);

std::vector<reports::Row> accepted_rows(const AppResult& result);
nlohmann::ordered_json accepted_json(const AppResult& result);
/// A failure that has occurred is a skipped case, as pytest writes an expected failure.
std::vector<reports::TestCase> accepted_cases(const AppResult& result);

}  // namespace faultline::cli
