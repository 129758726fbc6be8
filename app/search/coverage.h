// MatrixCoverage keeps the cells of the matrix (plan/matrix.h) that the runs of a search have
// tested. Pure.
//
// A cell counts only if a run shows that its fault has hit its request. The requests that only a
// fault provokes, such as those of an error handler, become further rows.
#pragma once

#include "app/explain/run_result.h"
#include "app/plan/fault_plan.h"
#include "reports/fault_matrix.h"

namespace faultline::harness {

class MatrixCoverage {
 public:
  /// Requires: `plan` outlives this object.
  explicit MatrixCoverage(const FaultPlan& plan) : plan_(plan) {}

  void add(const PlannedRun& planned, const AppRunResult& result);

  /// Returns the required runs at the provoked rows: the run that has provoked the request, with a
  /// kill before it, a kill after it, an outage, and its server's errors. A thorough search gets
  /// all their cells.
  std::vector<PlannedRun> provoked_runs() const;
  std::vector<MatrixRow> provoked_rows() const;

  reports::FaultMatrix matrix() const;

 private:
  using State = reports::FaultMatrix::State;

  struct Provocation {
    ProvokedRow row;
    PlannedRun parent;
    std::tuple<bool, bool, bool, Duration> cost;  // The cheapest parent is kept.
  };

  const FaultPlan& plan_;
  std::map<Cell, State> states_;
  std::map<std::string, Provocation> provoked_;  // The key is the row.
};

}  // namespace faultline::harness
