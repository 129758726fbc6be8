// Summary: all the text of a report. It is saved as report.json and embedded in report.html, so
// that a different build can convert, index and rerun the report. The text and JUnit outputs are
// derived from it. The format is in docs/reference/json.md.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "checkers/history.h"
#include "checkers/verdict.h"
#include "reports/conclusion.h"
#include "reports/explanation.h"
#include "reports/fault_matrix.h"
#include "reports/html/assets.h"
#include "reports/record_life.h"
#include "reports/row.h"

namespace faultline::reports {

/// Rows of a table: a name and its value.
using Facts = std::vector<std::pair<std::string, std::string>>;

/// The files that unmodified programs have read in a run.
struct ReadFiles {
  std::string directory{};  // The working directory of that run.
  Facts hashes{};           // By absolute path.
};

/// The file into which the reader copies a scenario that a report may not run.
inline constexpr std::string_view own_scenario_name = "own.toml";

struct Summary {
  std::string name{};     // The scenario's name, or the file name of a history.
  std::string verdict{};  // "valid", "safety violated", "crashed"
  // These fields describe the failure.
  std::string anomaly{};   // The name of the violated rule, or an empty string if there is none.
  std::string headline{};  // The failure in a few words.
  std::string sentence{};  // The exact description of the failure.
  std::string promise{};
  std::string source{};
  Explanation explanation{};
  std::optional<RecordLife> life{};  // Set if the finding is about a record of a share group.
  std::string details{};             // All findings in prose.
  std::string findings = "[]";       // A JSON array of findings, as reports/finding.h formats them.
  checkers::Impact impact{};
  /// The impact in the original run, before shrinking.
  std::optional<checkers::Impact> impact_as_found{};
  std::string caveat{};  // A note that the reader needs to interpret the numbers in the headline.
  // These fields describe the run.
  std::string build{assets::build};
  /// The text of the scenario file. It is empty if `faultline run` cannot repeat the run.
  std::string scenario{};
  std::optional<std::uint64_t> seed{};
  bool is_real = false;  // Its servers were real processes, so it has no hash and does not replay.
  /// For a real run, the scenario with the times and the nodes at which its faults have hit.
  std::string scenario_as_run{};
  std::string hash{};
  ReadFiles read_files{};
  std::vector<std::string> settings{};
  std::vector<std::string> mistakes{};  // The planted bugs.
  std::string origin{};                 // "Shrunk from 12 faults to 3."
  std::vector<std::string> needs{};     // The parts of the scenario that remained after shrinking.
  std::string command{};
  Facts service{};  // The quality of service that the clients experienced.
  Facts covered{};
  FaultMatrix matrix{};  // Of the search that has found the failure.
  /// Whether a program ran with `real_time`. That has no isolation, so a report may not start it.
  bool in_real_time = false;

  bool replays() const { return !is_real && !in_real_time; }
};

/// Returns the outcome that a stored verdict stands for, as in Summary and OutcomeCount. These
/// words are a part of the format of reports. One that this build does not know is a failure.
Outcome outcome_of_verdict(std::string_view verdict);

/// Makes `finding` the subject of the summary. `history` is as in finding_text().
void set_finding(Summary& summary, const checkers::Finding& finding,
                 const checkers::LogHistory* history);

/// Makes the headline say how often the rule of set_finding() was broken.
void set_count(Summary& summary, const std::vector<checkers::AnomalyCount>& counts);

/// Adds the impact, if any. The headline of a failure gets only the losses that the violated rule
/// counts, and any others go below it. Call it last.
void set_impact(Summary& summary, const checkers::Impact& impact,
                const std::optional<checkers::Impact>& as_found = {});

Facts facts_of(const std::vector<Row>& rows);

std::string summary_json(const Summary& summary);
/// Errors: malformed.
Result<Summary> read_summary(std::string_view json);

/// Returns the header of each text file of an artifact: scenario, settings, version, seed, verdict
/// and command. Each line begins with `prefix`.
std::string head_text(const Summary& summary, std::string_view prefix = {});
/// Returns the header, what broke and why, and the details.
std::string summary_text(const Summary& summary);

}  // namespace faultline::reports
