// Defines the result of `faultline app` and its three output formats: text, JSON and JUnit test
// cases. All three give the same verdict.
#pragma once

#include <cstdio>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

#include "app/checked_run.h"
#include "app/cli/app/app.h"
#include "app/cli/app/test_identity.h"
#include "app/prepare.h"
#include "app/search/search.h"
#include "app/search/verdict.h"
#include "harness/faults/words.h"
#include "harness/why/investigate.h"

namespace faultline::cli {

struct ReportedFailure : harness::DistinctFailure {
  harness::AppFinding finding{};  // The first finding of the example, after shrinking.
  std::string scenario_file{};    // It replays the failure until there is a report.
  std::optional<harness::Failure> report{};
  bool has_printed_fix = false;
  std::string held_text{};  // A storm's explanation waits for the heading of its shrunk run.
};

struct AppResult {
  const AppOptions& options;
  harness::Program program{};  // The program from the command line, as it was tested.
  const harness::Prepared* prepared = nullptr;
  /// The baseline for input with transactions and gaps, or nullptr if there is none.
  const harness::Baseline* irregular = nullptr;
  bool crashes_on_irregular_input = false;
  std::vector<reports::Row> conditions{};  // Of the scenario's system.
  harness::AppSearch search{};
  std::vector<ReportedFailure> failures{};  // One for each of search.failures.
  TestIdentity identity{};                  // Only a shard has it.
  std::vector<reports::Row> stale_reports{};
  std::string kept_folder{};  // Empty if no run was asked to keep its files.
  std::size_t kept_files = 0;
  double seconds = 0;

  void set_search(const harness::AppSearch& made);
  /// Returns that of the first failure, or an empty one.
  harness::AppFinding finding() const;
  std::vector<harness::Program> applications() const;
  harness::SearchVerdict verdict() const;
  ExitCode exit_code() const { return verdict().code; }
};

/// Prints all that the search itself has shown. The explanation of a failure follows.
void print_verdict(std::FILE* to, const AppResult& result);
/// Prints what is known only after the reports, and how to replay the last failure.
void print_ending(std::FILE* to, const AppResult& result);
nlohmann::ordered_json result_json(const AppResult& result);
std::vector<reports::TestCase> test_cases_of(const AppResult& result);

inline std::string count_text(std::uint64_t count, std::string_view noun) {
  return harness::counted(static_cast<std::int64_t>(count), noun);
}

}  // namespace faultline::cli
