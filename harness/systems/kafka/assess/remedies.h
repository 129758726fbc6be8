// The changes of settings that remove the bad cells of a table. They are found, and proved, by running again.
//
// For each bad cell the search first tries the remedies that it has already, then each candidate alone. Then it takes all
// candidates, and leaves out one after the other. A remedy has to make the cell good in its worst runs, and no count of records
// bad that was zero before. All remedies together are the recommendation, with which the whole table runs again.
#pragma once

#include <string>
#include <vector>

#include "harness/systems/kafka/assess/table.h"

namespace faultline::harness::assess {

class RemedySearch {
 public:
  RemedySearch(Runs& runs, const Setup& setup, const Standard& standard) : runs_(runs), setup_(setup), standard_(standard) {}

  /// Returns: the changes; none if the candidates do not make the cell good. Errors: as Runs::measure().
  Result<std::vector<Change>> find(const FaultRow& row, Column column);

 private:
  struct Cell {
    const FaultRow& row;
    Column column;
    std::vector<std::uint64_t> seeds;  // the worst comes first
  };

  bool is_good(const Cell& cell, const Measured& run) const;
  Result<> prefetch(const Cell& cell, std::span<const std::vector<Change>> remedies);
  Result<bool> holds(const Cell& cell, std::span<const Change> changes, std::size_t seeds);
  Result<std::vector<Change>> search(const Cell& cell);

  Runs& runs_;
  const Setup& setup_;
  const Standard& standard_;
  std::vector<std::vector<Change>> found_;
};

struct Recommendation {
  std::vector<Change> changes;       // by role
  std::vector<FaultRow> rows{};      // the table with them; it also has what a hunt finds then
  std::vector<std::string> costs{};  // longer outages and slower sends, the greatest first
};

/// Joins the remedies as far as Kafka accepts them together, and runs the table again. If that loses records in a new way, it
/// adds the remedy of that loss. `hunts`: the faults of the hunt are tried too. Errors: as Runs::measure().
Result<Recommendation> recommend(Runs& runs, const Setup& setup, std::span<const FaultRow> table,
                                 std::span<const std::vector<Change>> remedies, const Standard& standard, bool hunts);

}  // namespace faultline::harness::assess
