// The result table of an assessment. It has one row per standard fault, and `Standard` decides
// which cells are bad.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/campaign/worker_pool.h"
#include "harness/systems/broker/assess/runs.h"
#include "harness/why/investigate.h"

namespace faultline::harness::assess {

struct FaultRow {
  const StandardFault* fault;
  std::vector<Measured> runs;  // The runs, in seed order. There is at least one.

  std::int64_t median(Column column) const;
  /// Returns the first run with the highest value in `column`.
  const Measured& worst(Column column) const;
  /// Returns a run whose measurements are incomplete, or nullptr if there is none.
  const Measured* first_aborted() const;
};

/// Defines which values are bad. In a column that counts records, any value above zero is bad.
struct Standard {
  /// The longest acceptable outage. If unset, an outage is bad only if it lasts for the whole
  /// `fault_time`. In a rolling restart, an outage as long as one restart is always bad, because
  /// real restarts take longer than simulated ones.
  std::optional<Duration> outage_max{};

  /// The highest value that is not bad.
  std::int64_t bound(const StandardFault& fault, Column column) const;
  bool is_bad(const FaultRow& row, Column column) const {
    return row.worst(column)[column] > bound(*row.fault, column);
  }
};

/// Runs each fault in `faults` that can hit the cluster, under each seed. Errors: as
/// Runs::measure().
Result<std::vector<FaultRow>> measure_rows(Runs& runs, const Setup& setup,
                                           std::span<const StandardFault* const> faults,
                                           SeedRange seeds);

struct Hunt {
  std::int64_t runs = 0;                    // The number of runs that gave a result.
  std::vector<const StandardFault*> found;  // The faults that lose, duplicate or reorder records.
};

/// Runs each of fault_combinations() once. Keeps one combination for each kind of impact that
/// `table` does not show under a single fault.
/// Errors: as Runs::measure().
Result<Hunt> hunt_combinations(Runs& runs, const Setup& setup, std::span<const FaultRow> table,
                               std::uint64_t seed);

/// Returns the worst run of a bad cell as a `Failure` that investigate() can shrink. The scenario
/// is modified so that the column's impact counts as a violation.
Failure failure_of(const Setup& setup, const FaultRow& row, Column column,
                   const Standard& standard);

}  // namespace faultline::harness::assess
