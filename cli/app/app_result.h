// Defines the result of `faultline app` and its three output formats: text, JSON and JUnit test
// cases. All three give the same verdict.
#pragma once

#include <cstdio>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

#include "cli/app/search.h"
#include "harness/programs/application/baseline.h"
#include "harness/why/investigate.h"

namespace faultline::cli {

/// The first finding of a run.
struct RunFinding {
  std::string rule;
  std::string text;
  std::string mistake{};

  /// Returns advice on how to fix `mistake`, or an empty string if no advice applies.
  std::string fix() const;
};
RunFinding first_finding(const harness::SeedReport& report);

struct AppResult {
  const AppOptions& options;
  harness::Program program{};  // The program as it was tested.
  /// All applications, including `program`, in the order of the baseline.
  std::vector<harness::Program> applications{};
  const harness::Baseline* baseline = nullptr;
  std::uint64_t baseline_runs = 0;
  /// Explains why the runs with faults did not use input with transactions and gaps. It may be
  /// empty.
  std::string irregular_input_note{};
  std::vector<reports::Row> conditions{};
  AppSearch search{};
  RunFinding finding{};  // The finding of search.worst.
  /// The shrunk failure of search.worst, with its report.
  std::optional<harness::Failure> failure{};
  double seconds = 0;

  ExitCode exit_code() const;
};

void print_result(std::FILE* to, const AppResult& result);
nlohmann::ordered_json result_json(const AppResult& result);
std::vector<reports::TestCase> test_cases_of(const AppResult& result);

}  // namespace faultline::cli
