// The words of an assessment, and its form in a terminal.
#include "cli/assess/assessment.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "base/text.h"
#include "harness/faults/words.h"
#include "harness/systems/kafka/spec/like.h"
#include "reports/text.h"

namespace faultline::cli {

using harness::assess::all_columns;

const Assessment::BadCell* Assessment::bad_cell(const FaultRow& row, Column column) const {
  const auto found =
      std::ranges::find_if(bad_cells, [&](const BadCell& cell) { return cell.row == &row && cell.column == column; });
  return found == bad_cells.end() ? nullptr : &*found;
}

std::vector<std::string> Assessment::faults_with(const std::vector<Column>& columns) const {
  std::vector<std::string> titles;
  for (const FaultRow& row : rows) {
    if (std::ranges::any_of(columns, [&](Column column) { return standard.is_bad(row, column); }))
      titles.emplace_back(row.fault->title);
  }
  return titles;
}

bool Assessment::is_compared(const FaultRow& row) const {
  if (setup.like == harness::Like::faultline) return true;  // the simulated broker is the real one
  using harness::assess::Scope;
  // The controller of the experiments is also a broker, and their group is a classic one.
  if (row.fault->node == "active controller" && setup.text(Scope::broker, "process.roles") != "broker,controller") return false;
  if (setup.text(Scope::consumer, "group.protocol") == "consumer") return false;
  return setup.like == harness::Like::kafka_4 && setup.librdkafka.empty() && row.fault->is_compared;
}

std::pair<std::string, std::string> Assessment::verdict() const {
  constexpr std::size_t named_max = 3;
  const std::vector<std::string> losing = faults_with({Column::lost});
  const auto faults = std::ranges::count_if(
      rows, [](const FaultRow& row) { return row.fault->shape != harness::assess::StandardFault::Shape::none; });
  if (losing.size() > named_max) return {"records can be lost", fmt::format("under {} of {} faults", losing.size(), faults)};
  if (!losing.empty())
    return {"records can be lost",
            fmt::format("under {} of {}: {}", losing.size(), harness::counted(faults, "fault"), fmt::join(losing, "; "))};
  if (std::ranges::any_of(rows, &FaultRow::troubled)) return {"no verdict", "because some runs gave no answer"};
  std::string rest = fmt::format("under {}", harness::counted(faults, "fault"));
  for (const Column column : {Column::duplicated, Column::reordered, Column::redelivered, Column::failed}) {
    if (const std::size_t count = faults_with({column}).size()) rest += fmt::format("; {} under {}", to_string(column), count);
  }
  return {"no record was lost", rest};
}

std::string Assessment::comparison_note() const {
  if (std::ranges::all_of(rows, [this](const FaultRow& row) { return is_compared(row); })) return {};
  if (setup.like == harness::Like::kafka_3) return "not compared with real Apache Kafka: only the profile kafka-4 is";
  if (!setup.librdkafka.empty())
    return "not compared with real Apache Kafka: the simulated clients have librdkafka's defaults, but retry as Java's do";
  return "not compared with real Apache Kafka; the other rows were, at its default timeouts (docs/testing/fidelity.md)";
}

std::string Assessment::result_of(const Requirement& requirement) const {
  const std::vector<std::string> faults = faults_with(requirement.columns);
  if (!faults.empty()) return fmt::format("NOT met: {}", fmt::join(faults, "; "));
  if (std::ranges::any_of(rows, &FaultRow::troubled)) return "not known: some runs gave no answer";
  std::vector<std::string_view> exempt;
  for (const FaultRow& row : rows) {
    if (is_outage(requirement.columns.front()) && !row.fault->allows_failover()) exempt.push_back(row.fault->title);
  }
  return exempt.empty() ? "met" : fmt::format("met; it does not apply to: {}", fmt::join(exempt, "; "));
}

std::string median_and_worst(const Assessment::FaultRow& row, Assessment::Column column) {
  const std::int64_t worst = row.worst(column)[column];
  if (!is_outage(column)) return worst == 0 ? "0" : fmt::format("{} / {}", row.median(column), worst);
  return fmt::format("{:.1f} / {:.1f}", static_cast<double>(row.median(column)) / 1000, static_cast<double>(worst) / 1000);
}

std::string remedy_text(const Assessment::Remedy& remedy, Assessment::Column column) {
  std::vector<std::string> changes;
  for (const harness::assess::Change& change : remedy.changes) changes.push_back(to_string(change));
  if (!changes.empty()) return harness::listed(changes);
  return column == Assessment::Column::redelivered ? "no setting mends this: process idempotently, or use transactions"
                                                   : "no setting mends this";
}

std::string costs_text(const Assessment::Remedy& remedy) {
  constexpr std::size_t shown_max = 3;
  std::vector<std::string> costs = remedy.costs;
  if (costs.size() > shown_max + 1) {
    costs.resize(shown_max);
    costs.push_back(fmt::format("and {} more (--json has all)", remedy.costs.size() - shown_max));
  }
  return costs.empty() ? "not measured" : fmt::format("{}", fmt::join(costs, "; "));
}

std::string trouble_text(const Assessment::FaultRow& row) {
  const harness::assess::Measured* run = row.troubled();
  return run == nullptr ? "" : fmt::format("seed {}: {}", run->seed, run->trouble);
}

std::string table_text(const Assessment& assessment) {
  std::vector<std::vector<std::string>> lines{{"FAULT"}};
  for (const Assessment::Column column : all_columns) lines.back().push_back(in_capitals(to_string(column)));
  for (const Assessment::FaultRow& row : assessment.rows) {
    lines.push_back({std::string(row.fault->title) + (assessment.is_compared(row) ? "" : " *")});
    for (const Assessment::Column column : all_columns)
      lines.back().push_back((assessment.standard.is_bad(row, column) ? "! " : "") + median_and_worst(row, column));
  }
  std::vector<std::size_t> widths(lines.front().size());
  for (const auto& cells : lines) {
    for (std::size_t i = 0; i < cells.size(); ++i) widths[i] = std::max(widths[i], cells[i].size());
  }
  std::string text;
  for (const auto& cells : lines) {
    text += fmt::format("  {:<{}}", cells.front(), widths.front());
    for (std::size_t i = 1; i < cells.size(); ++i) text += fmt::format("  {:>{}}", cells[i], widths[i]);
    text += '\n';
  }
  text += fmt::format("\n  Median / worst of {}: records, and seconds without service. A node is away for {}. ! is bad.\n",
                      harness::counted(std::ssize(assessment.rows.front().runs), "run"),
                      harness::in_seconds(harness::assess::fault_time));
  if (const std::string note = assessment.comparison_note(); !note.empty()) text += "  * " + note + "\n";
  std::vector<reports::Row> rows = assessment.model;
  for (const Assessment::FaultRow& row : assessment.rows) {
    if (row.troubled() != nullptr) rows.push_back({"no answer", fmt::format("{}, {}", row.fault->title, trouble_text(row))});
  }
  for (const Assessment::Requirement& requirement : assessment.requirements)
    rows.push_back({"required", requirement.name + " is " + assessment.result_of(requirement)});
  return text + "\n" + reports::rows_text(rows);
}

std::string remedies_text(const Assessment& assessment) {
  std::string text;
  for (std::size_t i = 0; i < assessment.remedies.size(); ++i) {
    const Assessment::Remedy& remedy = assessment.remedies[i];
    std::vector<reports::Row> rows;
    for (const Assessment::Column column : all_columns) {
      std::vector<std::string_view> titles;
      for (const Assessment::BadCell& cell : assessment.bad_cells) {
        if (cell.remedy == i && cell.column == column) titles.push_back(cell.row->fault->title);
      }
      if (titles.empty()) continue;
      const reports::Row cells{std::string(to_string(column)), fmt::format("{}", fmt::join(titles, "; "))};
      if (remedy.changes.empty())
        text += fmt::format("\n{}\n{}", remedy_text(remedy, column), reports::rows_text(std::span(&cells, 1)));
      rows.push_back(cells);
    }
    if (remedy.changes.empty()) continue;
    rows.push_back({"it costs", costs_text(remedy)});
    text += fmt::format("\n{} mends\n{}", remedy_text(remedy, {}), reports::rows_text(rows));
  }
  return text;
}

}  // namespace faultline::cli
