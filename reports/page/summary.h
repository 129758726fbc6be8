// Summary: all that a report says in words. It is report.json, it is embedded in report.html, and the text and JUnit forms are
// made from it. So a page can be converted, indexed and run again by a build that did not write it. Format:
// docs/testing/reports.md.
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
#include "reports/explanation.h"
#include "reports/page/assets.h"
#include "reports/row.h"

namespace faultline::reports {

/// Rows of a table: a name and its value.
using Facts = std::vector<std::pair<std::string, std::string>>;

struct Summary {
  std::string name{};     // of the scenario, or the file of a history
  std::string verdict{};  // "valid", "safety violated", "crashed"
  // What broke.
  std::string anomaly{};   // the name of the rule; empty: none is broken
  std::string headline{};  // in a few words
  std::string sentence{};  // exactly
  std::string promise{};
  std::string source{};
  Explanation explanation{};
  std::string details{};        // all findings in prose
  std::string findings = "[]";  // a JSON array of what reports/finding.h makes
  checkers::Harm harm{};
  std::optional<checkers::Harm> harm_as_found{};  // of the run from which this one was shrunk
  std::string caveat{};                           // what a reader has to know about the figures of the headline
  // What was run.
  std::string build{assets::build};
  std::string scenario{};  // the text of its file; empty: `faultline run` cannot repeat it
  std::optional<std::uint64_t> seed{};
  std::string hash{};
  std::vector<std::string> settings{};
  std::vector<std::string> mistakes{};  // that were planted
  std::string origin{};                 // "Shrunk from 12 faults to 3."
  std::vector<std::string> needs{};     // the parts of a shrunk scenario
  std::string command{};
  Facts service{};  // what the clients experienced
  Facts covered{};
};

/// Makes `finding` the subject of the summary. `history`: as of finding_text().
void set_finding(Summary& summary, const checkers::Finding& finding, const checkers::LogHistory* history);

/// Puts the harm into the headline, if there is any. Call it last: a loss comes before every rule.
void set_harm(Summary& summary, const checkers::Harm& harm, const std::optional<checkers::Harm>& as_found = {});

/// The rows of a text in which two or more spaces part a name from its value, as in vacuity_text().
Facts facts_in(std::string_view text);
Facts facts_of(const std::vector<Row>& rows);

std::string summary_json(const Summary& summary);
/// Errors: malformed.
Result<Summary> read_summary(std::string_view json);

/// What each text file of an artifact begins with: scenario, settings, version, seed, verdict, command. Each line after `prefix`.
std::string head_text(const Summary& summary, std::string_view prefix = {});
/// The head, what broke and why, and the details.
std::string summary_text(const Summary& summary);

}  // namespace faultline::reports
