// Assessment: all that `faultline assess` has found out, and the words for it. The terminal, the page and JSON show this value.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/systems/kafka/assess/input/setup_reader.h"
#include "harness/systems/kafka/assess/remedies.h"
#include "harness/systems/kafka/assess/risks.h"
#include "reports/row.h"

namespace faultline::cli {

struct Assessment {
  using Column = harness::assess::Column;
  using FaultRow = harness::assess::FaultRow;

  struct BadCell {
    const FaultRow* row;
    Column column;
    std::optional<std::vector<harness::assess::Change>> remedy{};  // none: the search has not come so far; empty: there is none
    std::string page{};  // of the shrunk run, from the folder of the assessment; empty: there is none
  };
  struct Requirement {
    std::string name;  // as the user wrote it
    std::vector<Column> columns;
  };

  harness::assess::Setup setup;
  std::vector<harness::assess::Source> sources;
  std::vector<std::string> assumptions;
  std::vector<harness::assess::Risk> risks;
  harness::assess::Standard standard;
  std::vector<Requirement> requirements;
  std::vector<reports::Row> model;  // what was simulated
  std::vector<FaultRow> rows;
  std::vector<BadCell> bad_cells;  // those of losses first
  std::optional<harness::assess::Recommendation> recommendation;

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
/// The changes of the cell's remedy, or that there is none. Requires: the search has come so far.
std::string remedy_text(const Assessment::BadCell& cell);
/// Which settings were read from where, which were ignored, and what was assumed.
std::vector<reports::Row> source_rows(const Assessment& assessment);
std::vector<reports::Row> warning_rows(const Assessment& assessment);
/// "seed 3: no-progress"; empty if all runs of the row gave an answer.
std::string trouble_text(const Assessment::FaultRow& row);

std::string table_text(const Assessment& assessment);
std::string assessment_html(const Assessment& assessment);
std::string assessment_json(const Assessment& assessment, int exit_code, double wall_seconds);

}  // namespace faultline::cli
