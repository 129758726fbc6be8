// The failures in the result of `faultline app`, as text, JSON and JUnit test cases.
#pragma once

#include "app/cli/app/app_result.h"

namespace faultline::cli {

/// Returns the rows below the verdict: the causes of the only failure, or a row for each failure.
std::vector<reports::Row> failure_rows(const AppResult& result);
/// Returns what precedes the explanation of a failure. It is empty if there is only one.
std::string failure_heading(std::size_t index, const AppResult& result);
/// Returns how to accept the failure, and how to replay it. `to` decides about colours.
std::string failure_ending(std::FILE* to, const ReportedFailure& failure, const AppResult& result);

nlohmann::ordered_json failure_json(const ReportedFailure& failure, const AppResult& result);
reports::TestCase test_case_of_failure(const ReportedFailure& failure);
/// Returns a line for each cause that has a fix.
std::string all_fixes_of(const harness::AppFinding& finding);

}  // namespace faultline::cli
