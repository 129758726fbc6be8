// Formats the findings of a history as text and as JSON. The layout is the same for all checkers.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "checkers/history.h"
#include "checkers/messaging/check.h"
#include "checkers/verdict.h"
#include "cli/histories/check_file.h"
#include "reports/conclusion.h"
#include "reports/row.h"

namespace faultline::cli {

/// The result of checking a history, before it is formatted.
struct CheckOutcome {
  std::string format;
  std::string checker;  // "log", "register, linearizable", "elle-list-append, strict-serializable"
  /// The reason why this checker was chosen, or empty if the user named the checker.
  std::string guessed;
  checkers::Verdict verdict;
  /// The history is set only for a log. It provides the names of the clients.
  std::optional<checkers::LogHistory> history;
  std::string details;  // The findings in printable prose, with their witnesses.
  /// Additional lines for the report's header, such as the algorithm and what was ruled out.
  std::vector<reports::Row> said;
  std::vector<std::string> not_checked;  // What the verdict says nothing about, printable.
  std::vector<std::string> unmet;
  nlohmann::ordered_json extra = nlohmann::ordered_json::object();
  std::string dot;
};

/// Puts the verdict, the counts and the latencies of `report` into `check_outcome`.
void add_messaging_report(messaging::Report report, CheckOutcome& check_outcome);

/// Adds the guarantees of a log that were not asked for to what was not checked.
void add_unasked(const checkers::LogHistory& history, const checkers::LogPromises& promises,
                 CheckOutcome& check_outcome);

FileReport::Outcome outcome_of(const CheckOutcome& check_outcome);
/// Returns the names of the anomalies that make the history invalid.
std::vector<std::string> failures_of(const checkers::Verdict& verdict);
/// Returns the rows that say how the history was checked, what was found and what it has tested.
std::vector<reports::Row> check_rows(const CheckOutcome& check_outcome);
nlohmann::ordered_json check_json(const std::string& path, const CheckOutcome& check_outcome);
/// Returns the JSON of the findings, as a page has it.
std::string findings_json_text(const CheckOutcome& check_outcome);

/// Builds the report for the file `path`. `seconds` is the duration of the check.
FileReport report_of(const std::string& path, const CheckOutcome& check_outcome, double seconds);

/// Returns the result of a history for which no manifest states one. Its page shows this too.
reports::Part part_of_report(const std::string& name, const FileReport& report);

/// Returns the report of a file that could not be checked at all.
FileReport bad_input(const std::string& path, const std::string& problem);
/// Returns the report of a file that could not be checked within its limits.
FileReport out_of_reach(const std::string& path, const std::string& reason);
/// Returns the report of a file whose process has ended without a result.
FileReport crashed_check(const std::string& path, const std::string& how);

}  // namespace faultline::cli
