// Checks that a partition's operations respect real time, as far as Kafka promises that.
//
// Offsets give each operation a position in the log. An append is at its offset, and an end that
// ListOffsets returned is just before the record with that offset. A poll shows only that the log
// had reached its records. Such a history is linearizable if and only if no operation began after
// another one with a later position had ended. So one pass from the end of the log is enough: it
// remembers the operation that ended first among those at later positions.
//
// linearizability.cc decides the stricter question of `check --guarantee linearizable`. It also
// accounts for every offset, and so gives up on transactions and on records that were not seen.
// Here offsets without a known record prove nothing, and whatever else is wrong with the log is
// left to the rules that explain it better.
#include <algorithm>
#include <utility>

#include "base/sort.h"
#include "checkers/log/log_rules.h"

namespace faultline::checkers {
namespace {

class RealTimeOrder {
 public:
  explicit RealTimeOrder(const LogCheck& check)
      : check_(check),
        history_(check.history),
        model_(check.model),
        rules_(*check.promises.real_time),
        is_checked_(history_.operations.size(), false),
        gaps_(history_.partitions.size()),
        ends_(history_.partitions.size()),
        acknowledged_by_(model_.offsets.size(), no_row),
        first_read_(model_.offsets.size(), no_row) {}

  LinearizabilityCoverage run() && {
    find_gaps();
    for (std::uint32_t i = 0; i < history_.operations.size(); ++i) {
      if (history_.operations[i].outcome == Outcome::ok) place(i);
    }

    LinearizabilityCoverage coverage;
    for (std::uint32_t p = 0; p < history_.partitions.size(); ++p) {
      if (gaps_[p].empty()) check_partition(p);
      if (gaps_[p].empty() && has_appends_only(p))
        gaps_[p] = "reads, because its settings and faults may lose committed records";
      if (!gaps_[p].empty()) coverage.gaps.push_back({history_.partitions[p], gaps_[p]});
    }
    coverage.operations = static_cast<std::uint64_t>(std::ranges::count(is_checked_, true));
    return coverage;
  }

 private:
  /// What an operation has shown about one position in the log.
  struct Evidence {
    enum class Kind : std::uint8_t { append, poll, end };
    std::uint32_t operation = no_row;
    Kind kind = Kind::append;
    std::int64_t offset = 0;
  };
  using Kind = Evidence::Kind;

  bool has_appends_only(std::uint32_t partition) const {
    return std::ranges::count(rules_.appends_only, PartitionIndex(partition)) > 0;
  }

  // A log that has lost records reuses their offsets, which then order nothing.
  void find_gaps() {
    for (const LogModel::Conflict& conflict : model_.conflicts) {
      const LogModel::Offset& offset = model_.offsets[conflict.offset_row];
      if (conflict.value_row != offset.value_row)
        gaps_[offset.partition] = "everything, because records were overwritten";
    }
    for (std::size_t row = 0; row < model_.values.size(); ++row) {
      const LogModel::Value& value = model_.values[row];
      if ((*check_.lost)[row] && value.offset_row != no_row)
        gaps_[value.partition] = "everything, because records were lost";
    }
  }

  // Notes what a successful operation says about each offset.
  void place(std::uint32_t index) {
    const LogOperation& operation = history_.operations[index];
    if (!has_values(operation.kind)) return;
    const auto is_used = [&](PartitionIndex partition, bool is_append) {
      const bool counts =
          gaps_[partition.value()].empty() && (is_append || !has_appends_only(partition.value()));
      if (counts) is_checked_[index] = true;
      return counts;
    };

    for (auto [r, end] = history_.sent_range(operation); r < end; ++r) {
      const std::uint32_t row = model_.offset_rows[r];
      if (row != no_row && is_used(history_.records[r].partition, true))
        acknowledged_by_[row] = index;
    }
    for (auto [r, end] = history_.polled_range(operation); r < end; ++r) {
      const std::uint32_t row = model_.offset_rows[r];
      if (row != no_row && is_used(history_.records[r].partition, false) &&
          ends_before(index, first_read_[row]))
        first_read_[row] = index;
    }

    // The last stable offset may lag behind acknowledged records, and a final read accepts any end
    // beyond its own write.
    const bool has_end =
        operation.end_offset != no_offset && !operation.read_committed && !operation.final_read;
    if (has_end && is_used(operation.end_partition, false))
      ends_[operation.end_partition.value()].emplace_back(operation.end_offset, index);
  }

  bool ends_before(std::uint32_t operation, std::uint32_t other) const {
    return other == no_row || history_.operations[operation].completion_index <
                                  history_.operations[other].completion_index;
  }

  void check_partition(std::uint32_t p) {
    // Among equal ends, the read that began last is visited first. So it never counts as later than
    // a read that it followed.
    sort_range(ends_[p]);
    first_ended_ = {};
    auto end = ends_[p].rbegin();
    const auto visit_ends_above = [&](std::int64_t offset) {
      for (; end != ends_[p].rend() && end->first > offset; ++end) {
        require_in_time(p, {end->second, Kind::end, end->first});
        remember({end->second, Kind::end, end->first});
      }
    };

    // Below the log start, a loss that the settings allow could not have been noticed.
    const bool appends_only = has_appends_only(p);
    const std::int64_t lowest = appends_only ? check_.required_from[p] : 0;
    for (std::uint32_t index = model_.index_count(p); index-- > 0;) {
      const std::uint32_t row = model_.by_index[model_.partition_base[p] + index];
      const LogModel::Offset& offset = model_.offsets[row];
      if (offset.offset < lowest) break;
      visit_ends_above(offset.offset);

      remember({first_read_[row], Kind::poll, offset.offset});
      // A retry may append a second copy after its send has ended, but never before it began.
      const std::uint32_t writer =
          appends_only ? acknowledged_by_[row] : model_.values[offset.value_row].writer;
      if (writer != no_row) require_in_time(p, {writer, Kind::append, offset.offset});
      remember({acknowledged_by_[row], Kind::append, offset.offset});
    }
    visit_ends_above(no_offset);
  }

  void remember(const Evidence& evidence) {
    if (evidence.operation != no_row && ends_before(evidence.operation, first_ended_.operation))
      first_ended_ = evidence;
  }

  void require_in_time(std::uint32_t p, const Evidence& earlier) {
    const Evidence later = first_ended_;
    if (later.operation == no_row) return;
    const LogOperation& late = history_.operations[earlier.operation];
    const LogOperation& done = history_.operations[later.operation];
    if (late.invoke_index < done.completion_index) return;

    const bool is_excused = earlier.kind == Kind::end && late.may_be_stale;
    check_.found.add(is_excused ? anomaly::stale_end : anomaly::not_linearizable, [&] {
      return Finding{.subject = history_.subject(p),
                     .witness = {later.operation, earlier.operation},
                     .sentence = say("{} went back: {} had {} by {}, but {}, which began at {}, {}",
                                     history_.partitions[p], part::Operation{later.operation},
                                     action_of(later), part::Instant{done.completed},
                                     part::Operation{earlier.operation},
                                     part::Instant{late.invoked}, action_of(earlier)),
                     .record = earlier.offset,
                     .variant = earlier.kind == Kind::end ? "end" : "append"};
    });
  }

  static Sentence action_of(const Evidence& evidence) {
    const part::Offset offset{evidence.offset};
    if (evidence.kind == Kind::end) return say("found the end at offset {}", offset);
    return say("{} offset {}", evidence.kind == Kind::append ? "appended at" : "read", offset);
  }

  const LogCheck& check_;
  const LogHistory& history_;
  const LogModel& model_;
  const RealTimeRules& rules_;
  std::vector<bool> is_checked_;   // For each operation.
  std::vector<std::string> gaps_;  // For each partition, what is not checked, or an empty string.
  /// For each partition, the ends that were read, each with its operation.
  std::vector<std::vector<std::pair<std::int64_t, std::uint32_t>>> ends_;
  // For each row of LogModel::offsets, the send that was told this offset, and the first poll to
  // return it.
  std::vector<std::uint32_t> acknowledged_by_;
  std::vector<std::uint32_t> first_read_;
  Evidence first_ended_;  // The operation that ended first, among the positions visited so far.
};

}  // namespace

LinearizabilityCoverage check_real_time_order(const LogCheck& check) {
  return RealTimeOrder(check).run();
}

}  // namespace faultline::checkers
