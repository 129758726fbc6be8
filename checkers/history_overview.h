// HistoryOverview: the facts that one pass over all operations collects, before any record is
// looked up.
//
// The operations of a large history do not fit in any cache, and the kind of the next operation
// cannot be predicted. Each pass over them is therefore a large part of the cost of checking. So a
// single pass collects what several later steps need.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <limits>
#include <vector>

#include "checkers/flat_index.h"
#include "checkers/history.h"

namespace faultline::checkers {

/// The minimum, maximum and count of a set of numbers. If the numbers are dense, a directly indexed
/// table can replace a hash index.
struct Extent {
  std::int64_t low = std::numeric_limits<std::int64_t>::max();
  std::int64_t high = std::numeric_limits<std::int64_t>::min();
  std::uint64_t count = 0;

  void add(std::int64_t number) { add(Extent{number, number, 1}); }
  void add(const Extent& other) {
    low = std::min(low, other.low);
    high = std::max(high, other.high);
    count += other.count;
  }
  /// Returns the index of `number` in a table of all numbers from `low` on.
  std::uint64_t at(std::int64_t number) const {
    return static_cast<std::uint64_t>(number) - static_cast<std::uint64_t>(low);
  }
  /// Returns the size of such a table, at most 2^64-1.
  std::uint64_t width() const { return count == 0 ? 0 : std::max(at(high), at(high) + 1); }
  bool dense() const { return count > 0 && is_dense(width(), count); }

  /// A table is dense enough if it has at most dense_factor slots per entry, plus dense_slack.
  static bool is_dense(std::uint64_t width, std::uint64_t count) {
    return width <= dense_factor * count + dense_slack;
  }

 private:
  static constexpr std::uint64_t dense_factor = 4;
  static constexpr std::uint64_t dense_slack = 64;
};

struct HistoryOverview {
  /// The totals for operations of one kind and outcome.
  struct Tally {
    std::uint64_t operations = 0;
    std::uint64_t sent = 0;    // records
    std::uint64_t polled = 0;  // records
  };
  struct Partition {
    Extent sent_values;
    // The offset range of the sent records, and of the first and last record of each poll.
    Extent offsets;
    bool acknowledged = false;  // Whether a successful operation sent a record to the partition.
    // The last successful final read that states its end offset.
    std::uint32_t final_read = no_row;
  };

  static constexpr auto kinds = static_cast<std::size_t>(OperationKind::offset_fetch) + 1;
  static constexpr auto outcomes = static_cast<std::size_t>(Outcome::indefinite) + 1;
  std::array<std::array<Tally, outcomes>, kinds> tallies{};
  std::vector<Partition> partitions;
  Extent processes;
  /// The successful operations that state an end offset, in order.
  std::vector<std::uint32_t> exact_reads;

  const Tally& tally(OperationKind kind, Outcome outcome) const {
    return tallies[static_cast<std::size_t>(kind)][static_cast<std::size_t>(outcome)];
  }
  /// How many operations there are of `kind`.
  std::uint64_t count(OperationKind kind) const {
    return tally(kind, Outcome::ok).operations + tally(kind, Outcome::fail).operations +
           tally(kind, Outcome::indefinite).operations;
  }
};

HistoryOverview overview_of(const LogHistory& history);

/// Calls visit(index, operation) for all operations in order. It prefetches later operations,
/// because memory access dominates the time of a pass.
template <class Visit>
void for_each_operation(const LogHistory& history, Visit visit) {
  /// These distances are long enough to hide the latency of the slowest cache, and short enough
  /// that the data is not evicted before use.
  constexpr std::size_t operations_ahead = 16;
  constexpr std::size_t records_ahead = 64;
  const auto count = static_cast<std::uint32_t>(history.operations.size());
  for (std::uint32_t i = 0; i < count; ++i) {
    const std::size_t record = history.operations[i].first_record + records_ahead;
    __builtin_prefetch(history.operations.data() +
                       std::min<std::size_t>(i + operations_ahead, count));
    __builtin_prefetch(history.records.data() + std::min(record, history.records.size()));
    visit(i, history.operations[i]);
  }
}

}  // namespace faultline::checkers
