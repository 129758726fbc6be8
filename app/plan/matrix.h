// The fault matrix of one application. Pure.
//
// Its rows are all requests of the baseline (trace/request_rows.h), and the idle wait for input.
// Its columns are the faults that a row's server declares (forms_of() in fault_kinds.h). What
// Faultline knows about a request decides only how soon its cells are tested. search/coverage.h
// keeps the tested cells, and adds the rows that only a fault provokes.
#pragma once

#include "app/plan/planned_run.h"

namespace faultline::harness {

/// A verb keeps only this many of its rows, because more of them are likely to name keys.
inline constexpr std::size_t rows_per_verb_max = 8;

/// When a program sends a request. The default search takes the rows in this order.
enum class RowPhase : std::uint8_t { wait, work, background, start_up, provoked };
std::string_view name_of(RowPhase phase);

/// The faults of each kind that a storm may inject at a row.
using StormFaults = std::map<FaultCategory, std::vector<FaultSpec>>;

struct MatrixRow {
  std::string name;
  RowPhase phase;
  /// Later input overwrites what a fault has done here, so only a run at its last request counts.
  bool needs_last_request = false;
  bool is_of_cluster = false;
  std::size_t stands_for = 0;      // The further rows with its verb that were left out.
  std::vector<PlannedRun> runs{};  // One for each cell.
  std::string application{};
  StormFaults storm_faults{};
};

std::vector<MatrixRow> matrix_of(const FaultSetting& setting,
                                 std::span<const FaultCategory> categories);

/// Returns a run for each cell of the row. Its faults wait for the row's first request.
std::vector<PlannedRun> cells_of(const std::string& name, const RequestRow& row,
                                 const FaultSetting& setting,
                                 std::span<const FaultCategory> categories);

/// Returns the faults at the row that a correct program must survive in any combination.
StormFaults storm_faults_of(const std::string& name, const RequestRow& row, FaultSetting setting,
                            std::span<const FaultCategory> categories);

/// Returns the cell that the run tests if its first fault hits this row. Requires: it has a fault.
Cell cell_of(const PlannedRun& run, std::string row);

/// Adds the runs of the most telling cells that `required_runs` lacks, or of all in a thorough
/// search. Returns: the runs of the other such cells.
std::vector<PlannedRun> require_cells(std::span<const MatrixRow> rows, const FaultSetting& setting,
                                      std::vector<PlannedRun>& required_runs);

}  // namespace faultline::harness
