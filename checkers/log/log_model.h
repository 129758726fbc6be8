// LogModel holds the facts that a history reveals about each partition's log. The log checkers work
// on its tables.
//
// The model uses rows instead of maps. Each value and each offset has a row, and each record of the
// history refers to its two rows. Everything that is not one-to-one (an offset with two values, a
// value at two offsets) goes to `conflicts`, which is empty in a healthy history. Offsets are dense
// in a log, so a partition has a row for each offset from the lowest to the highest, and finding a
// row takes one subtraction. The rows of unknown offsets stay empty. If the offsets are sparse (a
// log compacted to a thousandth), a hash index is used instead.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checkers/flat_index.h"
#include "checkers/history.h"
#include "checkers/history_overview.h"
#include "checkers/verdict.h"

namespace faultline::checkers {

struct LogModel {
  struct Value {
    std::int64_t value = 0;
    std::uint32_t partition = 0;
    std::uint32_t writer = no_row;  // The operation that sent the value.
    // The first ok poll to complete among those that returned the value.
    std::uint32_t first_ok_read = no_row;
    // The row of the first offset at which the value was seen, in operation order.
    std::uint32_t offset_row = no_row;
    // The smallest and the largest index among the value's offsets.
    std::uint32_t first_index = no_row;
    std::uint32_t last_index = no_row;
  };
  struct Offset {
    std::int64_t offset = 0;
    std::uint32_t partition = 0;
    // The first value seen at this offset, or no_row if nothing is known about the offset.
    std::uint32_t value_row = no_row;
    std::uint32_t operation = no_row;  // The operation that reported the value `value_row`.
    std::uint32_t index = no_row;      // The offset's rank within its partition.
  };
  /// A pair (offset, value) whose offset or value already belongs to an earlier pair.
  struct Conflict {
    std::uint32_t offset_row = 0;
    std::uint32_t value_row = 0;
    std::uint32_t operation = 0;

    bool operator==(const Conflict&) const = default;
    auto operator<=>(const Conflict&) const = default;
  };

  std::vector<Value> values;
  std::vector<Offset> offsets;
  /// The sorted conflicts, each with the earliest operation that reported its pair.
  std::vector<Conflict> conflicts;
  /// The value row of each sent or polled record in the history.
  std::vector<std::uint32_t> value_rows;
  /// The offset row of each record, or no_row if the record has no position in the log.
  std::vector<std::uint32_t> offset_rows;
  std::vector<bool> committed;  // Whether each operation is committed.
  /// The rows of the known offsets, sorted by (partition, offset).
  std::vector<std::uint32_t> by_index;
  /// The start of each partition in by_index, with one extra entry at the end.
  std::vector<std::uint32_t> partition_base;

  /// Returns the rank of `record` among the known offsets of its partition. If the record has no
  /// offset, returns the `first_index` of its value, which may be no_row.
  std::uint32_t index_of(std::uint32_t record) const {
    const std::uint32_t row = offset_rows[record];
    return row != no_row ? offsets[row].index : values[value_rows[record]].first_index;
  }
  const Offset& at_index(std::uint32_t partition, std::uint32_t index) const {
    return offsets[by_index[partition_base[partition] + index]];
  }
  std::uint32_t index_count(std::uint32_t partition) const {
    return partition_base[partition + 1] - partition_base[partition];
  }

  HistoryOverview overview;
  /// The rows of values that an ok poll returned but should not have: the value was never sent, its
  /// send failed, or it was sent after the poll. The rows are in ascending order.
  std::vector<std::uint32_t> unexplained_reads;
  /// For each partition, whether an ok poll returned any of its records.
  std::vector<bool> read_partitions;
  /// The number of acknowledged values that an ok poll returned.
  std::uint64_t acknowledged_read = 0;

  /// An ok poll that returned a record without an offset, or no_row.
  std::uint32_t placeless_read = no_row;

  /// Why the history cannot be checked at all: a value was sent twice to one partition.
  std::optional<std::string> flaw;
};

LogModel build_log_model(const LogHistory& history);

/// Measures how much `history` has actually tested.
Vacuity measure_vacuity(const LogHistory& history, const LogModel& model);

}  // namespace faultline::checkers
