// Reads and checks one history file.
#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "checkers/formats/workload.h"
#include "checkers/isolation/consistency_level.h"
#include "checkers/verdict.h"
#include "cli/histories/promises.h"

namespace faultline::cli {

/// Describes how to check a file.
struct FileTask {
  /// The files to read, where "-" means stdin. Several files are merged as the clients of one run.
  std::vector<std::string> paths;
  std::optional<formats::Format> format;
  std::optional<formats::Workload> workload;
  transactions::ConsistencyLevel level = transactions::ConsistencyLevel::strict_serializable;
  bool is_level_given = false;
  std::vector<std::string> tolerated;
  std::optional<std::string> initial;
  GivenPromises promises;
  checkers::Requirements required;
  std::uint64_t memory_bytes = 0;
  std::int64_t timeout_ns = 0;  // The value 0 means no time limit.
  bool allows_commands = false;
  bool picture = false;
  std::string out;      // The folder for the report, or empty to write no report.
  std::string options;  // Those of the report's replay command, each after a blank.
  bool show_progress = false;

  /// Returns the file name for messages, such as "a.jsonl" or "a.jsonl and 2 more".
  std::string name() const {
    return paths.front() + (paths.size() > 1 ? " and " + std::to_string(paths.size() - 1) + " more"
                                             : std::string());
  }
};

/// The result of checking a file. A worker sends it to its parent as JSON.
struct FileReport {
  enum class Outcome : std::uint8_t { crashed, bad_input, invalid, unknown, valid };

  Outcome outcome = Outcome::crashed;
  std::vector<std::string> failures;  // The names of the anomalies that make the history invalid.
  std::string reason;                 // Why it is not valid, if no anomaly is the cause.
  std::uint64_t successes = 0;        // The successful operations that were checked.
  checkers::Impact impact;
  std::string unwritten_page;  // Why the requested page could not be written.

  // These are for output only.
  std::string headline;  // The first line of the report for a terminal.
  std::string body;      // Its other lines.
  nlohmann::ordered_json json;
  std::string dot;  // The graph of the first finding, if it was requested.

  std::string text() const { return headline + "\n" + body; }
};

/// Returns "valid", "invalid", "unknown", "bad input" or "crashed".
std::string_view to_string(FileReport::Outcome outcome);

/// Returns the outcome for people, with the impact: "invalid: 3 of 10 acknowledged records are
/// gone".
std::string outcome_text(FileReport::Outcome outcome, const checkers::Impact& impact);

/// Never fails. Any problem with the file is described in the report.
FileReport check_file(const FileTask& task);

std::string to_message(const FileReport& report);
/// Requires: `message` was made by to_message().
FileReport file_report_from(const std::string& message);

}  // namespace faultline::cli
