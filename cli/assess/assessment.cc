// The wording of an assessment, and its output for a terminal.
#include "cli/assess/assessment.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <tuple>

#include "base/text.h"
#include "harness/faults/words.h"
#include "harness/systems/kafka/spec/like.h"
#include "reports/text.h"

namespace faultline::cli {

using harness::assess::all_columns;

namespace {

/// Describes the worst outage, for example "no writes for 60 s (leader killed)". Outages are ranked
/// first by whether they are bad, and then by whether a failover could have ended them.
std::string worst_outage_text(const Assessment& assessment) {
  std::tuple<bool, bool, std::int64_t> worst{false, false, -1};
  std::string text;
  for (const Assessment::FaultRow& row : assessment.rows) {
    if (row.fault->steps.empty() && !assessment.standard.is_bad(row, Assessment::Column::no_writes))
      continue;
    for (const Assessment::Column column :
         {Assessment::Column::no_writes, Assessment::Column::no_reads}) {
      const std::int64_t length_ms = row.worst(column)[column];
      // While no writes are accepted, there is nothing to read. So the write outage is reported
      // unless the read outage is much longer.
      const std::int64_t weight =
          column == Assessment::Column::no_writes ? length_ms + length_ms / 5 : length_ms;
      const std::tuple rank{assessment.standard.is_bad(row, column), row.fault->allows_failover(),
                            weight};
      if (rank <= worst) continue;
      worst = rank;
      text = fmt::format("; worst outage: {} for {} s ({})", to_string(column),
                         (length_ms + 500) / 1000, row.fault->title);
    }
  }
  return text;
}

// Returns whether the row comes from the search over fault combinations. The titles of such rows
// are too long for the table.
bool is_from_hunt(const Assessment::FaultRow& row) { return row.fault->name.starts_with("hunt-"); }

std::string source_text(const harness::assess::Source& source) {
  std::vector<std::string> items = source.facts;
  std::optional<harness::assess::Scope> role;
  for (const auto& [key, value] : source.values) {
    items.push_back(fmt::format("{}{}={}",
                                role == key.scope ? "" : fmt::format("{}: ", to_string(key.scope)),
                                key.name, value));
    role = key.scope;
  }
  if (items.empty()) items.emplace_back("no setting that affects the result");
  return fmt::format("{}{}: {}", source.name,
                     source.format.empty() ? "" : " (" + source.format + ")",
                     fmt::join(items, ", "));
}

}  // namespace

const Assessment::BadCell* Assessment::bad_cell(const FaultRow& row, Column column) const {
  const auto found = std::ranges::find_if(
      bad_cells, [&](const BadCell& cell) { return cell.row == &row && cell.column == column; });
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
  // Faultline's simulated broker is the same as its real broker.
  if (setup.like == harness::Like::faultline) return true;
  using harness::assess::Scope;
  // In the experiments, the controller is also a broker, and the group uses the classic protocol.
  if (row.fault->hits_controller() &&
      setup.text(Scope::broker, "process.roles") != "broker,controller")
    return false;
  if (setup.text(Scope::consumer, "group.protocol") == "consumer") return false;
  return setup.like == harness::Like::kafka_4 && setup.librdkafka.empty() && row.fault->is_compared;
}

bool Assessment::has_tested(const Requirement& requirement) const {
  const bool is_of_outages = is_outage(requirement.columns.front());
  const auto tests = [&](const FaultRow& row) {
    return row.fault->shape != harness::assess::StandardFault::Shape::none &&
           (!is_of_outages || row.fault->allows_failover());
  };
  return std::ranges::any_of(rows, tests) || (!is_of_outages && required_hunt_runs > 0) ||
         !faults_with(requirement.columns).empty();
}

std::vector<std::string> Assessment::gaps() const {
  std::vector<std::string> gaps;
  if (required_hunt_runs == 0) gaps.emplace_back("no combination of faults gave a result");
  for (const Requirement& requirement : requirements) {
    if (!has_tested(requirement))
      gaps.push_back(requirement.name + " applies to none of the simulated faults");
  }
  return gaps;
}

bool Assessment::is_complete() const {
  return std::ranges::none_of(rows, &FaultRow::first_aborted) && gaps().empty();
}

std::pair<std::string, std::string> Assessment::verdict() const {
  constexpr std::size_t named_max = 2;
  const std::vector<std::string> losing = faults_with({Column::lost});
  const auto faults = std::ranges::count_if(rows, [](const FaultRow& row) {
    return row.fault->shape != harness::assess::StandardFault::Shape::none;
  });
  const std::string warnings =
      risks.empty() ? "" : "; " + harness::counted(std::ssize(risks), "warning");
  std::string ending = worst_outage_text(*this) + warnings;
  std::string unmet;
  for (const Requirement& requirement : requirements) {
    if (!faults_with(requirement.columns).empty()) unmet += "; " + requirement.name + " is NOT met";
  }
  ending += unmet;
  const std::string doubt = std::ranges::any_of(rows, &FaultRow::first_aborted) || is_complete()
                                ? "some runs gave no result"
                                : gaps().front();
  if (!is_complete()) ending += "; " + doubt;

  // Each combination of the hunt that loses records has a row.
  if (!losing.empty() && faults == 0) return {"records can be lost", "without any fault" + ending};
  if (!losing.empty()) {
    const std::string titles =
        losing.size() > named_max ? "" : fmt::format(" ({})", fmt::join(losing, "; "));
    return {"records can be lost", fmt::format("under {} of {}{}{}", losing.size(),
                                               harness::counted(faults, "fault"), titles, ending)};
  }
  if (!is_complete() && unmet.empty()) return {"no verdict", "because " + doubt};

  std::string rest = "under " + harness::counted(faults, "fault");
  if (faults == 0)
    rest = required_hunt_runs > 0
               ? "under " + harness::counted(*required_hunt_runs, "combination") + " of faults"
               : "in normal operation; no fault was simulated";
  for (const Column column :
       {Column::duplicated, Column::reordered, Column::redelivered, Column::failed}) {
    if (const std::size_t count = faults_with({column}).size())
      rest += faults == 0 ? fmt::format("; {} without any fault", to_string(column))
                          : fmt::format("; {} under {}", to_string(column), count);
  }
  return {"no record was lost", rest + ending};
}

std::string Assessment::comparison_note() const {
  if (std::ranges::all_of(rows, [this](const FaultRow& row) { return is_compared(row); }))
    return {};
  if (setup.like == harness::Like::kafka_3)
    return "not compared with real Apache Kafka: only the profile kafka-4 is";
  if (!setup.librdkafka.empty())
    return "not compared with real Apache Kafka: the simulated producer has librdkafka's defaults, "
           "but retries as Java's does";
  return "not compared with real Apache Kafka; the other rows were, at its default timeouts "
         "(docs/concepts/fidelity.md)";
}

std::string Assessment::result_of(const Requirement& requirement) const {
  const std::vector<std::string> faults = faults_with(requirement.columns);
  if (!faults.empty()) return fmt::format("NOT met: {}", fmt::join(faults, "; "));
  if (std::ranges::any_of(rows, &FaultRow::first_aborted))
    return "not known: some runs gave no result";
  if (!has_tested(requirement)) return "not known: it applies to none of the simulated faults";

  std::vector<std::string_view> exempt;
  for (const FaultRow& row : rows) {
    if (is_outage(requirement.columns.front()) && !row.fault->allows_failover())
      exempt.push_back(row.fault->title);
  }
  return exempt.empty() ? "met"
                        : fmt::format("met; it does not apply to: {}", fmt::join(exempt, "; "));
}

std::string median_and_worst(const Assessment::FaultRow& row, Assessment::Column column) {
  const std::int64_t worst = row.worst(column)[column];
  if (!is_outage(column))
    return worst == 0 ? "0" : fmt::format("{} / {}", row.median(column), worst);
  return fmt::format("{:.1f} / {:.1f}", static_cast<double>(row.median(column)) / 1000,
                     static_cast<double>(worst) / 1000);
}

std::string fix_text(const Assessment::BadCell& cell) {
  std::vector<std::string> changes;
  for (const harness::assess::Change& change : *cell.fix) changes.push_back(to_string(change));
  return changes.empty() ? "no setting helps" : harness::listed(changes);
}

std::vector<reports::Row> source_rows(const Assessment& assessment) {
  using enum harness::assess::Scope;
  std::vector<reports::Row> rows;
  for (const harness::assess::Source& source : assessment.sources)
    rows.push_back({"read", source_text(source)});
  if (rows.empty()) rows.push_back({"read", "no settings, so all have Kafka's defaults"});

  constexpr std::size_t ignored_max = 12;
  for (const auto scope : {broker, topic, producer, consumer}) {
    std::vector<std::string> names = ignored_names(assessment.setup, scope);
    if (names.size() > ignored_max + 1) {
      const std::size_t more = names.size() - ignored_max;
      names.resize(ignored_max);
      names.push_back(fmt::format("and {} more (--json has all)", more));
    }
    if (!names.empty())
      rows.push_back({"ignored", fmt::format("{}: {}", to_string(scope), fmt::join(names, ", "))});
  }

  for (const std::string& assumption : assessment.assumptions)
    rows.push_back({"assumed", assumption});
  return rows;
}

std::vector<reports::Row> warning_rows(const Assessment& assessment) {
  std::vector<reports::Row> rows;
  for (const harness::assess::Risk& risk : assessment.risks)
    rows.push_back({"warning", risk.fix ? fmt::format("{}. Set {}", risk.what, to_string(*risk.fix))
                                        : risk.what});
  return rows;
}

std::string abort_text(const Assessment::FaultRow& row) {
  const harness::assess::Measured* run = row.first_aborted();
  return run == nullptr ? "" : fmt::format("seed {}: {}", run->seed, run->failure_reason);
}

std::string table_text(const Assessment& assessment) {
  std::vector<std::vector<std::string>> lines{{"FAULT"}};
  for (const Assessment::Column column : all_columns)
    lines.back().push_back(in_capitals(to_string(column)));
  for (const Assessment::FaultRow& row : assessment.rows) {
    lines.push_back({(is_from_hunt(row) ? row.fault->name : row.fault->title) +
                     (assessment.is_compared(row) ? "" : " *")});
    for (const Assessment::Column column : all_columns)
      lines.back().push_back((assessment.standard.is_bad(row, column) ? "! " : "") +
                             median_and_worst(row, column));
  }

  std::vector<std::size_t> widths(lines.front().size());
  for (const auto& cells : lines) {
    for (std::size_t i = 0; i < cells.size(); ++i) widths[i] = std::max(widths[i], cells[i].size());
  }

  std::string text = reports::rows_text(source_rows(assessment)) + "\n";
  for (const auto& cells : lines) {
    text += fmt::format("  {:<{}}", cells.front(), widths.front());
    for (std::size_t i = 1; i < cells.size(); ++i)
      text += fmt::format("  {:>{}}", cells[i], widths[i]);
    text += '\n';
  }

  text += fmt::format(
      "\n  Median / worst of {}: records, and seconds without service. A node is away for {}. ! is "
      "bad.\n",
      harness::counted(std::ssize(assessment.rows.front().runs), "run"),
      harness::in_seconds(harness::assess::fault_time));
  if (const std::string note = assessment.comparison_note(); !note.empty())
    text += "  * " + note + "\n";

  std::vector<reports::Row> rows = assessment.model;
  for (const Assessment::FaultRow& row : assessment.rows) {
    if (is_from_hunt(row)) rows.push_back({row.fault->name, row.fault->title});
    if (row.first_aborted() != nullptr)
      rows.push_back({"no result", fmt::format("{}, {}", row.fault->title, abort_text(row))});
  }
  std::ranges::move(warning_rows(assessment), std::back_inserter(rows));
  for (const Assessment::Requirement& requirement : assessment.requirements)
    rows.push_back({"required", requirement.name + " is " + assessment.result_of(requirement)});
  return text + "\n" + reports::rows_text(rows);
}

}  // namespace faultline::cli
