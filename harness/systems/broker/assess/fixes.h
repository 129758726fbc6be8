// A fix is a set of configuration changes that fixes a bad cell in the assessment table.
// Fixes are found and verified by rerunning the simulation.
//
// For each bad cell, the search first tries the known fixes, and then each candidate change
// alone. If none works, it applies all candidates and removes them one by one. A fix must fix
// the cell's worst runs without introducing lost, duplicated, reordered or failed records.
// Together, the fixes form the recommendation, which is verified by rerunning the whole table.
#pragma once

#include <string>
#include <vector>

#include "harness/systems/broker/assess/table.h"

namespace faultline::harness::assess {

class FixSearch {
 public:
  FixSearch(Runs& runs, const Setup& setup, const Standard& standard)
      : runs_(runs), setup_(setup), standard_(standard) {}

  /// Returns the changes, or an empty list if the candidates do not fix the cell. The errors are
  /// the same as for Runs::measure().
  Result<std::vector<Change>> find(const FaultRow& row, Column column);

 private:
  struct Cell {
    const FaultRow& row;
    Column column;
    std::vector<std::uint64_t> seeds;  // The seed of the worst run comes first.
  };

  bool is_good(const Cell& cell, const Measured& run) const;
  Result<> prefetch(const Cell& cell, std::span<const std::vector<Change>> fixes);
  Result<bool> holds(const Cell& cell, std::span<const Change> changes, std::size_t seeds);
  Result<std::vector<Change>> search(const Cell& cell);

  Runs& runs_;
  const Setup& setup_;
  const Standard& standard_;
  std::vector<std::vector<Change>> found_;
};

struct Recommendation {
  std::vector<Change> changes;  // The changes, ordered by role.
  /// The table after the changes, including any rows that a new hunt adds.
  std::vector<FaultRow> rows{};
  /// The longer outages and slower sends that the changes cause. The greatest cost comes first.
  std::vector<std::string> costs{};
};

/// Combines the fixes as far as Kafka accepts them together, and runs the table again. If that
/// loses records in a new way, adds the fix for that loss. If `hunts` is true, the faults of the
/// hunt are tried too. Errors: as Runs::measure().
Result<Recommendation> recommend(Runs& runs, const Setup& setup, std::span<const FaultRow> table,
                                 std::span<const std::vector<Change>> fixes,
                                 const Standard& standard, bool hunts);

}  // namespace faultline::harness::assess
