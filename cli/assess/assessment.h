// Assessment: all that `faultline assess` has found out, and the words for it. The terminal, the page and JSON show this value.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/systems/kafka/assess/remedies.h"
#include "reports/row.h"

namespace faultline::cli {

struct Assessment {
  using Column = harness::assess::Column;
  using FaultRow = harness::assess::FaultRow;

  struct Remedy {
    std::vector<harness::assess::Change> changes;  // none: no setting mends its cells
    std::vector<std::string> costs{};              // none: they have not been measured
  };
  struct BadCell {
    const FaultRow* row;
    Column column;
    std::optional<std::size_t> remedy{};  // its place in `remedies`; empty: the search has not come so far
    std::string page{};                   // of the shrunk run, from the folder of the assessment; empty: there is none
  };
  struct Requirement {
    std::string name;  // as the user wrote it
    std::vector<Column> columns;
  };

  harness::assess::Setup setup;
  harness::assess::Standard standard;
  std::vector<Requirement> requirements;
  std::vector<reports::Row> model;  // what was simulated
  std::vector<FaultRow> rows;
  std::vector<BadCell> bad_cells;  // those of losses first
  std::vector<Remedy> remedies;

  /// nullptr if the cell is not bad.
  const BadCell* bad_cell(const FaultRow& row, Column column) const;
  /// The titles of the faults with a bad cell in one of `columns`.
  std::vector<std::string> faults_with(const std::vector<Column>& columns) const;
  /// Whether the figures of the row were compared with those of real Apache Kafka.
  bool is_compared(const FaultRow& row) const;

  /// "records can be lost" and its like, and the sentence behind it.
  std::pair<std::string, std::string> verdict() const;
  /// What the mark of a row that is not compared means; empty if there is no such row.
  std::string comparison_note() const;
  /// "met", "not known", or "NOT met: " and the faults.
  std::string result_of(const Requirement& requirement) const;
};

/// "0", or the median and the worst: "9.1 / 10.4".
std::string median_and_worst(const Assessment::FaultRow& row, Assessment::Column column);
/// Its changes; for none, what else can be done about `column`.
std::string remedy_text(const Assessment::Remedy& remedy, Assessment::Column column);
/// The greatest costs, and how many more there are.
std::string costs_text(const Assessment::Remedy& remedy);
/// "seed 3: no-progress"; empty if all runs of the row gave an answer.
std::string trouble_text(const Assessment::FaultRow& row);

std::string table_text(const Assessment& assessment);
std::string remedies_text(const Assessment& assessment);
std::string assessment_html(const Assessment& assessment);
std::string assessment_json(const Assessment& assessment, int exit_code, double wall_seconds);

}  // namespace faultline::cli
