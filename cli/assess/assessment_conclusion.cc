// Decides what an assessment has shown. Its status, its first line and its JUnit cases follow.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "cli/assess/assessment.h"

namespace faultline::cli {
namespace {

// A row fails only if it violates a requirement. Other bad cells are only reported.
reports::Part part_of_fault(const Assessment& assessment, const Assessment::FaultRow& row) {
  std::vector<std::string> notes;
  if (row.first_aborted() != nullptr) notes.push_back(abort_text(row));
  std::string fixes;
  std::string unmet;
  for (const Assessment::BadCell& cell : assessment.bad_cells) {
    if (cell.row != &row) continue;
    notes.push_back(
        fmt::format("{} {}", to_string(cell.column), median_and_worst(row, cell.column)));
    if (cell.fix) fixes += fix_text(cell) + "\n";
    for (const Assessment::Requirement& requirement : assessment.requirements) {
      if (std::ranges::contains(requirement.columns, cell.column)) unmet = requirement.name;
    }
  }

  reports::Part part = reports::Part::done(row.fault->title, row.runs.size());
  if (row.first_aborted() != nullptr)
    part = reports::Part::not_passed(row.fault->title, reports::Outcome::no_verdict, "");
  if (!unmet.empty())
    part = reports::Part::not_passed(row.fault->title, reports::Outcome::failed, "");
  part.reason = fmt::format("{}", fmt::join(notes, ", "));
  part.rule = unmet;
  part.details = std::move(fixes);
  return part;
}

}  // namespace

reports::Conclusion conclusion_of(const Assessment& assessment) {
  using reports::Part;
  reports::Conclusion conclusion(assessment.rows.size(), "faults");
  for (const Assessment::FaultRow& row : assessment.rows)
    conclusion.add(part_of_fault(assessment, row));
  for (const std::string& title : assessment.impossible)
    conclusion.add_further(Part::skipped(title, "it is not possible in this cluster"));
  for (const std::string& gap : assessment.gaps())
    conclusion.add_further(
        Part::not_passed("what was asked for", reports::Outcome::no_verdict, gap));

  for (const reports::Row& warning : warning_rows(assessment)) {
    Part part = Part::done(warning.text.substr(0, warning.text.find(':')), 1);
    part.reason = warning.text;
    conclusion.add_further(std::move(part));
  }

  const auto [verdict, sentence] = assessment.verdict();
  conclusion.set_headline(verdict + " " + sentence);
  return conclusion;
}

}  // namespace faultline::cli
