// Overview: what index.html says about one campaign or hunt, above the reports of its failures.
// Guide: docs/guides/testing/reports.md.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "reports/html/summary.h"
#include "reports/statistics.h"

namespace faultline {
struct JsonFields;
}

namespace faultline::reports {

/// A row of the index.
struct FailedRun {
  std::uint64_t seed = 0;
  std::string rule{};
  /// It replays the run in the folder of the index. It is empty if the scenario was not saved.
  std::string command{};
  std::string folder{};  // Only a run that does not replay has a report beside that of its cause.
};

void list_fields(const JsonFields& field, FailedRun& it);

/// The failures of a campaign or a hunt that are assumed to have the same cause.
struct FailureGroup {
  std::string folder{};              // The folder of the representative report.
  std::set<std::string> symptoms{};  // The rules that any failure in the group violated.
  /// The number of failures, by the first rule that each failure broke.
  std::map<std::string, std::uint64_t> failures{};
  std::string rule{};
  bool is_expected = false;  // Whether the scenario's [expect] allows these failures.
  std::vector<FailedRun> runs{};
};

struct Overview {
  std::string name{};      // The scenario's name, or "hunt".
  std::string verdict{};   // "valid", "safety violated, as expected"
  std::string headline{};  // "20 of 20 seeds"
  bool failed = true;
  /// This is true if the campaign did not fail, but lost records, showed an expected failure, or
  /// was interrupted.
  bool warns = false;
  Facts conditions{};  // The conditions that the runs tested.
  Facts facts{};       // Other facts about what the runs covered.
  /// The command that repeats a run, with SEED as a placeholder for the seed. It is empty for a
  /// hunt, because a seed alone cannot repeat a hunt's run.
  std::string command{};
  /// The system's own rules. A rule that is in no RuleSet is listed as not counted.
  std::vector<std::string> own_rules{};
  std::vector<FailureGroup> causes{};
  Statistics statistics{};
  std::set<std::string> folders{};  // Of all reports that the campaign has written.
};

/// Returns whether a run has broken a rule by losing records. Any other loss is tolerated.
bool has_forbidden_loss(const Statistics& statistics);
/// Lists the first few different rules, for a headline.
std::string rules_text(const std::vector<std::string>& rules);

std::string overview_json(const Overview& overview);
/// Errors: malformed.
Result<Overview> read_overview(std::string_view json);

/// Returns the HTML sections about the runs: outcomes, distributions, faults and rules.
std::string overview_html(const Overview& overview);

}  // namespace faultline::reports
