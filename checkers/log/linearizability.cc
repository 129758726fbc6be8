// Decides whether a log is linearizable. The check is exact and takes O(n log n), because offsets
// fix the order.
//
// Each partition is checked separately, because linearizability is local. The append at offset o
// must be the o-th to take effect. An *exact read* reports the log's end t, so it takes effect
// between appends t-1 and t. The checker sweeps over the operations in this order, breaking ties by
// invocation, and tracks the latest invocation so far. The history is linearizable if and only if
// no operation completed before that invocation.
//
// There are two special cases:
// - A poll without an exact end gives only a lower bound. If it reached t, append t-1 must have
//   been possible before the poll completed. Such a poll never advances the sweep. For example,
//   append 0 at [0,1], append 1 at [3,5] and a poll that saw offset 0 at [8,10] are valid. For each
//   record, only the first poll to complete needs to be checked.
// - A *hole* is an offset that no operation reported. It must belong to an indefinite append that
//   was never seen. The lowest hole goes to the earliest such append.
//
// Little sorting is needed, because the model already has the offsets in order. Each exact read is
// put before the first known offset at or beyond its end. Inconsistencies in the log itself, such
// as two values at one offset or a value that was never sent, are reported separately.
//
// The sweep replaces an exponential search. tests/unit/checkers/invariants compares the two on some
// hundred thousand small random histories.
//
// A violation gives one finding per partition. Its witness ends with the operation that cannot be
// placed, preceded by the operation that blocks it. The check cannot decide histories with
// acknowledged sends or reads that do not state their offsets. Nor can it decide transactions,
// which append and become visible at different moments.
#include <fmt/format.h>

#include <algorithm>

#include "checkers/log/log_rules.h"

namespace faultline::checkers {

namespace {

// A record in the log of a partition.
struct Append {
  std::int64_t offset = 0;
  std::uint32_t operation = 0;
  std::uint32_t row = no_row;  // An index into LogModel::offsets.
};

// A read that found the end of a partition.
struct ExactRead {
  std::int64_t end = 0;
  std::uint32_t operation = 0;
};

// The exact reads of all partitions, grouped by the known offset that they precede.
class ReadTable {
 public:
  ReadTable(const LogHistory& history, const LogModel& model) : model_(model) {
    std::vector<std::uint32_t> slots;
    std::vector<ExactRead> reads;
    first_.assign(model.by_index.size() + history.partitions.size() + 1, 0);
    for (const std::uint32_t i : model.overview.exact_reads) {
      const LogOperation& operation = history.operations[i];
      const std::uint32_t slot = slot_of(operation.end_partition.value(), operation.end_offset);
      slots.push_back(slot);
      reads.push_back({operation.end_offset, i});
      ++first_[slot + 1];
    }

    for (std::size_t s = 1; s < first_.size(); ++s) first_[s] += first_[s - 1];
    std::vector<std::uint32_t> next(first_.begin(), first_.end() - 1);
    reads_.resize(reads.size());
    for (std::size_t i = 0; i < reads.size(); ++i) reads_[next[slots[i]]++] = reads[i];

    const auto before = [](const ExactRead& a, const ExactRead& b) {
      return a.end != b.end ? a.end < b.end : a.operation < b.operation;
    };
    // Sort each slot, because several ends may have no known offset between them.
    for (std::size_t s = 0; s + 1 < first_.size(); ++s) {
      const auto begin = reads_.begin() + first_[s];
      const auto end = reads_.begin() + first_[s + 1];
      if (!std::is_sorted(begin, end, before)) std::sort(begin, end, before);
    }
  }

  /// Returns the reads that precede the known offset with this index. The index past the end
  /// selects the reads after the last known offset. The reads are sorted by end and then by
  /// invocation.
  std::span<const ExactRead> before(std::uint32_t partition, std::uint32_t index) const {
    const std::uint32_t slot = model_.partition_base[partition] + partition + index;
    return std::span(reads_).subspan(first_[slot], first_[slot + 1] - first_[slot]);
  }

 private:
  // A partition has a slot before each of its known offsets, and one after them.
  std::uint32_t slot_of(std::uint32_t partition, std::int64_t end) const {
    const std::uint32_t count = model_.index_count(partition);
    const auto rows = model_.by_index.begin() + model_.partition_base[partition];
    const auto offset_at = [&](std::uint32_t index) { return model_.offsets[rows[index]].offset; };
    std::uint32_t index = 0;
    if (count > 0 && end > offset_at(0)) {
      // Without holes the index follows from the offset.
      const std::uint64_t guess =
          static_cast<std::uint64_t>(end) - static_cast<std::uint64_t>(offset_at(0));
      index = guess <= count && offset_at(static_cast<std::uint32_t>(guess) - 1) == end - 1
                  ? static_cast<std::uint32_t>(guess)
                  : static_cast<std::uint32_t>(
                        std::partition_point(
                            rows, rows + count,
                            [&](std::uint32_t row) { return model_.offsets[row].offset < end; }) -
                        rows);
    }
    return model_.partition_base[partition] + partition + index;
  }

  const LogModel& model_;
  // The index of each slot's first read, with one extra entry at the end.
  std::vector<std::uint32_t> first_;
  std::vector<ExactRead> reads_;
};

class Sweep {
 public:
  Sweep(const LogCheck& check, const LinearizabilityRules& rules)
      : history_(check.history),
        model_(check.model),
        rules_(rules),
        found_(check.found),
        fillers_(history_.partitions.size()),
        unseen_batch_(history_.partitions.size(), false) {}

  /// Returns the reason why no verdict is possible, or an empty string if there is a verdict.
  std::string run() {
    find_obstacle();
    if (!obstacle_.empty()) return obstacle_;
    find_main_copies();
    if (rules_.atomic_batches) find_batches();
    if (!obstacle_.empty()) return obstacle_;

    for (const LogModel::Conflict& conflict : model_.conflicts) check_conflict(conflict);
    const ReadTable reads(history_, model_);
    for (std::uint32_t p = 0; p < history_.partitions.size(); ++p) check_partition(p, reads);
    return obstacle_;
  }

 private:
  // Looks for anything that makes a verdict impossible, and collects the indefinite appends that
  // were never seen.
  void find_obstacle() {
    if (model_.overview.count(OperationKind::txn) > 0) {
      const auto first = std::find_if(
          history_.operations.begin(), history_.operations.end(),
          [](const LogOperation& operation) { return operation.kind == OperationKind::txn; });
      obstacle_ = fmt::format(
          "op {} is a transaction: its records are appended at one moment and become visible at "
          "another",
          first - history_.operations.begin());
    }
    if (model_.placeless_read != no_row)
      obstacle_ =
          fmt::format("op {} read a record without saying its offset", model_.placeless_read);
    if (rules_.atomic_batches && rules_.duplicates_allowed && !model_.conflicts.empty())
      obstacle_ = "values are at two offsets, so it is unknown which of them form a batch";

    for (const LogModel::Value& value : model_.values) {
      if (value.offset_row != no_row || value.writer == no_row) continue;
      const LogOperation& writer = history_.operations[value.writer];
      if (writer.outcome == Outcome::ok)
        obstacle_ =
            fmt::format("op {} was acknowledged, but its offset is not known", value.writer);
      if (writer.outcome == Outcome::indefinite) fillers_[value.partition].push_back(value.writer);
    }
  }

  // Finds the batch that each multi-record send appended to a partition. A batch's records must be
  // adjacent and in order. If only part of an indefinite send was seen, the rest is unknown, so the
  // send's position in the log cannot be checked.
  void find_batches() {
    batch_end_.assign(model_.offsets.size(), 0);
    for (std::uint32_t i = 0; i < history_.operations.size(); ++i) {
      const LogOperation& operation = history_.operations[i];
      if (operation.kind != OperationKind::send || operation.record_count < 2 ||
          operation.outcome == Outcome::fail)
        continue;
      for (std::uint32_t r = operation.first_record;
           r < operation.first_record + operation.record_count;) {
        const std::uint32_t end = end_of_batch(r, operation);
        if (end - r > 1) check_batch(i, r, end);
        r = end;
      }
    }
  }

  // Returns the end of the run of records that go to the same partition as `record`. A send that
  // returns to a partition later begins another batch there.
  std::uint32_t end_of_batch(std::uint32_t record, const LogOperation& operation) const {
    const PartitionIndex partition = history_.records[record].partition;
    const std::uint32_t end = operation.first_record + operation.record_count;
    while (record < end && history_.records[record].partition == partition) ++record;
    return record;
  }

  void check_batch(std::uint32_t operation, std::uint32_t begin, std::uint32_t end) {
    const std::uint32_t p = history_.records[begin].partition.value();
    std::uint32_t known = 0;
    for (std::uint32_t r = begin; r < end; ++r) known += offset_row_of(r) != no_row ? 1 : 0;
    if (known == 0) {
      // An unseen batch fills several holes at once or none, which the sweep does not model. Only
      // single-record appends are therefore used to fill holes.
      std::erase(fillers_[p], operation);
      unseen_batch_[p] = true;
      return;
    }

    if (known < end - begin) {
      obstacle_ = fmt::format("of the batch that op {} sent, only a part was seen", operation);
      return;
    }

    const LogModel::Offset& first = model_.offsets[offset_row_of(begin)];
    const std::int64_t last_offset = first.offset + (end - begin) - 1;
    for (std::uint32_t r = begin; r < end; ++r) {
      if (model_.offsets[offset_row_of(r)].offset == first.offset + (r - begin)) continue;
      return violation(p, {operation}, history_.records[r].value,
                       "does not lie beside the record before it in its batch");
    }
    batch_end_[offset_row_of(begin)] = last_offset;
  }

  std::uint32_t offset_row_of(std::uint32_t record) const {
    return model_.values[model_.value_rows[record]].offset_row;
  }

  // Finds the *main copy* of each duplicated value, which must take effect before its send
  // completes. Also finds the earliest read of each offset.
  void find_main_copies() {
    if (model_.conflicts.empty()) return;

    main_copy_.assign(model_.values.size(), no_row);
    for (std::uint32_t row = 0; row < model_.values.size(); ++row) {
      const LogModel::Value& value = model_.values[row];
      // If the client was not told which copy was acknowledged, assume the lowest. It can be the
      // earliest, and so it is the weakest constraint.
      if (value.first_index != no_row)
        main_copy_[row] =
            model_.by_index[model_.partition_base[value.partition] + value.first_index];
    }

    earliest_read_.assign(model_.offsets.size(), no_row);
    for (std::uint32_t i = 0; i < history_.operations.size(); ++i) {
      const LogOperation& operation = history_.operations[i];
      if (operation.outcome != Outcome::ok || !has_values(operation.kind)) continue;
      const bool send = operation.kind == OperationKind::send;
      for (std::uint32_t r = operation.first_record;
           r < operation.first_record + operation.record_count; ++r) {
        const std::uint32_t row = model_.offset_rows[r];
        if (row == no_row) continue;
        if (send) {
          main_copy_[model_.value_rows[r]] = row;
        } else if (earliest_read_[row] == no_row ||
                   operation.completion_index <
                       history_.operations[earliest_read_[row]].completion_index) {
          earliest_read_[row] = i;
        }
      }
    }
  }

  void check_conflict(const LogModel::Conflict& conflict) {
    const LogModel::Offset& offset = model_.offsets[conflict.offset_row];
    const LogModel::Value& value = model_.values[conflict.value_row];
    if (conflict.value_row != offset.value_row) {
      violation(offset.partition, {offset.operation, conflict.operation}, value.value,
                "shares its offset with another value");
    } else if (!rules_.duplicates_allowed) {
      violation(offset.partition,
                {value.writer == no_row ? offset.operation : value.writer, conflict.operation},
                value.value, "is at two offsets");
    }
  }

  void violation(std::uint32_t partition, std::vector<std::uint32_t> witness, std::int64_t value,
                 std::string_view what) {
    found_.add(anomaly::not_linearizable, [&] {
      return Finding{.subject = history_.subject(partition),
                     .witness = std::move(witness),
                     .sentence = say("value {} of {} {}", part::Value{value},
                                     history_.partitions[partition], what)};
    });
  }

  // Returns the operation that wrote the value at `offset`. If the value was never sent or its send
  // failed, reports a violation and returns no_row.
  std::uint32_t writer_of(const LogModel::Offset& offset) {
    const LogModel::Value& value = model_.values[offset.value_row];
    if (value.writer == no_row) {
      violation(offset.partition, {offset.operation}, value.value, "was read, but never sent");
    } else if (history_.operations[value.writer].outcome == Outcome::fail) {
      violation(offset.partition, {value.writer, offset.operation}, value.value,
                "was read, but its send had failed");
    } else {
      return value.writer;
    }
    return no_row;
  }

  // Returns the event by which an append must have taken effect.
  std::uint32_t bound_of(const Append& append) const {
    const LogOperation& writer = history_.operations[append.operation];
    if (writer.outcome != Outcome::ok) return no_event;
    const bool main_copy =
        main_copy_.empty() || main_copy_[model_.offsets[append.row].value_row] == append.row;
    return main_copy ? writer.completion_index : no_event;
  }

  // Returns the first poll to complete among those that returned this record, or no_row.
  std::uint32_t first_read_of(const Append& append) const {
    if (append.row == no_row) return no_row;
    return earliest_read_.empty()
               ? model_.values[model_.offsets[append.row].value_row].first_ok_read
               : earliest_read_[append.row];
  }

  // The progress of the linearization of the current partition.
  struct Progress {
    std::uint32_t now = 0;          // No remaining operation can take effect before this event.
    std::uint32_t latest = no_row;  // The operation that began at the event `now`.
    Sentence (*role)(std::int64_t) = nullptr;  // Describes what the operation `latest` did.
    std::int64_t latest_position = 0;
    std::uint64_t steps = 0;
    std::int64_t next_offset = 0;  // The lowest offset that no append has taken.
    std::size_t fillers_used = 0;
    std::int64_t batch_end = 0;  // The last offset of the batch that the last append began.
    std::uint32_t batch = no_row;
  };

  static Sentence append_at(std::int64_t offset) {
    return say("an append at offset {}", part::Offset{offset});
  }
  static Sentence read_to(std::int64_t end) {
    return say("a read that found the end at {}", part::Offset{end});
  }

  // Appends `operation` to the linearization, and advances `at.now` if the operation was invoked
  // later.
  void place(Progress& at, std::uint32_t operation, std::int64_t position,
             Sentence (*role)(std::int64_t)) const {
    ++at.steps;
    const std::uint32_t invoke = history_.operations[operation].invoke_index;
    if (at.latest != no_row && invoke < at.now) return;
    at.now = invoke;
    at.latest = operation;
    at.role = role;
    at.latest_position = position;
  }

  void check_partition(std::uint32_t p, const ReadTable& reads) {
    Progress at;
    const std::uint32_t count = model_.index_count(p);
    for (std::uint32_t index = 0; index <= count; ++index) {
      for (const ExactRead& read : reads.before(p, index)) {
        if (!place_exact_read(p, read, at)) return;
      }
      if (index < count && !place_append(p, model_.by_index[model_.partition_base[p] + index], at))
        return;
    }
  }

  bool place_exact_read(std::uint32_t p, const ExactRead& read, Progress& at) {
    if (at.batch != no_row && read.end <= at.batch_end) return report_inside(p, read, at), false;
    if (!fill_holes(p, read.end, read.operation, at)) return false;
    if (at.now > history_.operations[read.operation].completion_index) {
      report(p, at, read.operation, read_to(read.end));
      return false;
    }
    place(at, read.operation, read.end, read_to);
    return true;
  }

  bool place_append(std::uint32_t p, std::uint32_t row, Progress& at) {
    const LogModel::Offset& offset = model_.offsets[row];
    const std::uint32_t writer = writer_of(offset);
    if (writer == no_row) return true;

    const Append append{offset.offset, writer, row};
    if (!fill_holes(p, append.offset, writer, at)) return false;
    if (at.now > bound_of(append)) {
      report(p, at, writer, append_at(append.offset));
      return false;
    }

    place(at, writer, append.offset, append_at);
    if (!batch_end_.empty() && batch_end_[row] > append.offset) {
      at.batch = writer;
      at.batch_end = batch_end_[row];
    }
    at.next_offset = std::max(at.next_offset, append.offset + 1);

    const std::uint32_t reader = first_read_of(append);
    if (reader == no_row) return true;
    if (at.now > history_.operations[reader].completion_index) {
      report(p, at, reader, say("a read up to offset {}", part::Offset{append.offset}));
      return false;
    }
    ++at.steps;
    return true;
  }

  // Every offset below `end` was taken by an append. Assigns each unknown offset to the earliest
  // remaining append that was never seen.
  bool fill_holes(std::uint32_t p, std::int64_t end, std::uint32_t operation, Progress& at) {
    if (!rules_.fill_holes) return true;
    for (; at.next_offset < end; ++at.next_offset) {
      if (at.fillers_used == fillers_[p].size()) {
        if (doubtful(p)) return false;
        found_.add(anomaly::not_linearizable, [&] {
          return Finding{.subject = history_.subject(p),
                         .witness = {operation},
                         .sentence = say("{} shows that offset {} of {} was taken, but no append "
                                         "is left that can have taken it",
                                         part::Operation{operation}, part::Offset{at.next_offset},
                                         history_.partitions[p])};
        });
        return false;
      }
      place(at, fillers_[p][at.fillers_used++], at.next_offset, append_at);
    }
    return true;
  }

  // Returns whether the partition has unseen batches, and if so records that no verdict is
  // possible. Such batches could fill holes in more ways than this checker tries.
  bool doubtful(std::uint32_t p) {
    if (!unseen_batch_[p]) return false;
    obstacle_ = fmt::format("holes of {} may have been taken by batches that no read returned",
                            history_.partitions[p]);
    return true;
  }

  void report_inside(std::uint32_t p, const ExactRead& read, const Progress& at) {
    found_.add(anomaly::not_linearizable, [&] {
      return Finding{
          .subject = history_.subject(p),
          .witness = {at.batch, read.operation},
          .sentence =
              say("{} found the end of {} at {}, inside the batch that {} appended up to offset {}",
                  part::Operation{read.operation}, history_.partitions[p], part::Offset{read.end},
                  part::Operation{at.batch}, part::Offset{at.batch_end})};
    });
  }

  void report(std::uint32_t p, const Progress& at, std::uint32_t operation, const Sentence& role) {
    if (at.fillers_used > 0 && doubtful(p)) return;
    found_.add(anomaly::not_linearizable, [&] {
      return Finding{
          .subject = history_.subject(p),
          .witness = {at.latest, operation},
          .sentence =
              say("{}, {} of {}, ended at event {}, yet {}, {}, which comes before it in the log, "
                  "began only at event {}; the {} steps before it can be placed",
                  part::Operation{operation}, role, history_.partitions[p],
                  history_.operations[operation].completion_index, part::Operation{at.latest},
                  at.role(at.latest_position), at.now, at.steps)};
    });
  }

  const LogHistory& history_;
  const LogModel& model_;
  const LinearizabilityRules& rules_;
  FindingList& found_;
  // Each partition's indefinite appends that were never seen, in invocation order.
  std::vector<std::vector<std::uint32_t>> fillers_;
  // For each partition, whether a batch of several records was sent but never seen.
  std::vector<bool> unseen_batch_;
  // The end of the batch for each offset row that begins a batch. The vector is empty if batches
  // are not atomic.
  std::vector<std::int64_t> batch_end_;
  // The main copy for each value row. The vector is empty if no value has two offsets.
  std::vector<std::uint32_t> main_copy_;
  // The earliest read of each offset row. The vector is empty if no value has two offsets.
  std::vector<std::uint32_t> earliest_read_;
  std::string obstacle_;  // The reason why no verdict is possible.
};

}  // namespace

void check_linearizability(const LogCheck& check) {
  if (!check.promises.linearizable) return;
  if (std::string obstacle = Sweep(check, *check.promises.linearizable).run(); !obstacle.empty())
    check.doubts.push_back(std::move(obstacle));
}

}  // namespace faultline::checkers
