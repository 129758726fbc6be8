// Assessment holds the results of `faultline assess`. It is rendered as terminal text, HTML and
// JSON.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/systems/broker/assess/fixes.h"
#include "harness/systems/broker/assess/input/setup_reader.h"
#include "harness/systems/broker/assess/risks.h"
#include "reports/conclusion.h"
#include "reports/row.h"

namespace faultline::cli {

struct Assessment {
  using Column = harness::assess::Column;
  using FaultRow = harness::assess::FaultRow;

  struct BadCell {
    const FaultRow* row;
    Column column;
    /// Unset if the search has not reached this cell yet. An empty list means that there is no
    /// fix.
    std::optional<std::vector<harness::assess::Change>> fix{};
    /// The page of the shrunk run, relative to the folder of the assessment. Empty if there is no
    /// page.
    std::string report{};
  };
  struct Requirement {
    std::string name;  // The name as the user wrote it.
    std::vector<Column> columns;
  };

  harness::assess::Setup setup;
  std::vector<harness::assess::Source> sources;
  std::vector<std::string> assumptions;
  std::vector<harness::assess::Risk> risks;
  harness::assess::Standard standard;
  std::vector<Requirement> requirements;
  std::vector<reports::Row> model;  // The description of the simulated system.
  std::vector<FaultRow> rows;
  std::vector<std::string> impossible;  // The titles of the faults that this cluster cannot have.
  /// The combinations of faults that gave a result, if the user has asked for the hunt by name.
  std::optional<std::int64_t> required_hunt_runs;
  std::vector<BadCell> bad_cells;  // The cells with losses come first.
  std::optional<harness::assess::Recommendation> recommendation;

  /// Returns nullptr if the cell is not bad.
  const BadCell* bad_cell(const FaultRow& row, Column column) const;
  /// Returns the titles of the faults that have a bad cell in one of `columns`.
  std::vector<std::string> faults_with(const std::vector<Column>& columns) const;
  /// Returns whether the row's metrics were compared with those of real Apache Kafka.
  bool is_compared(const FaultRow& row) const;

  /// Returns whether any fault of the table could have violated the requirement.
  bool has_tested(const Requirement& requirement) const;
  /// Returns a sentence for each thing that was asked for, and that no run has tested.
  std::vector<std::string> gaps() const;
  /// Returns whether every run gave a result, and there are no gaps().
  bool is_complete() const;

  /// Returns a short verdict such as "records can be lost", and the sentence that explains it.
  std::pair<std::string, std::string> verdict() const;
  /// Returns the footnote for rows that were not compared with real Apache Kafka, or an empty
  /// string if all rows were.
  std::string comparison_note() const;
  /// Returns "met", "not known", or "NOT met: " followed by the faults.
  std::string result_of(const Requirement& requirement) const;
};

/// Returns "0", or the median and the worst value, such as "9.1 / 10.4".
std::string median_and_worst(const Assessment::FaultRow& row, Assessment::Column column);
/// Describes the changes of the cell's fix, or says that there is no fix. Requires: the
/// search has reached this cell.
std::string fix_text(const Assessment::BadCell& cell);
/// Returns rows that say where the settings were read from, which settings were ignored, and what
/// was assumed.
std::vector<reports::Row> source_rows(const Assessment& assessment);
std::vector<reports::Row> warning_rows(const Assessment& assessment);
/// Returns text such as "seed 3: no-progress". Empty if all runs of the row gave a result.
std::string abort_text(const Assessment::FaultRow& row);

reports::Conclusion conclusion_of(const Assessment& assessment);

std::string table_text(const Assessment& assessment);
std::string assessment_html(const Assessment& assessment);
std::string assessment_json(const Assessment& assessment, const reports::Conclusion& conclusion,
                            double wall_seconds);
/// Returns the JSON of an assessment that has ended before its table was complete.
std::string json_without_table(const reports::Conclusion& conclusion);

}  // namespace faultline::cli
