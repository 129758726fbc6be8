// The table of an assessment: a row for each standard fault, and which of its cells are bad.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/campaign/worker_pool.h"
#include "harness/systems/kafka/assess/runs.h"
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
  /// A longer outage is bad. Without this bound, an outage is bad if it lasts for the whole
  /// `fault_time`.
  /// An outage as long as a restart is always bad, because a real restart takes longer than the
  /// simulated one.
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

/// Returns the worst run of a bad cell, in a scenario that treats what the column counts as a
/// failure. investigate() can shrink it.
Failure failure_of(const Setup& setup, const FaultRow& row, Column column,
                   const Standard& standard);

}  // namespace faultline::harness::assess
