// A first pass over all operations finds the ranges of offsets and values (history_overview.h), so
// that finding the row of an offset or a value takes one subtraction. A second pass gives each
// value and offset its row, and finds the value of a polled record through the row of its offset.
// Consumers are mostly near the end of the log, so the rows that a poll needs are still in the
// cache from the send. That is why sends and polls are linked in this same pass, and not in
// separate passes.
#include "checkers/log/log_model.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

namespace faultline::checkers {

namespace {

// A range of rows or table indexes that represents consecutive numbers.
struct Dense {
  std::int64_t low = 0;
  std::uint32_t first = 0;
  std::uint32_t width = 0;

  // Returns the index for `number`, or nothing if the number is outside the range.
  std::optional<std::uint32_t> find(std::int64_t number) const {
    const std::uint64_t at = static_cast<std::uint64_t>(number) - static_cast<std::uint64_t>(low);
    if (at >= width) return std::nullopt;
    return first + static_cast<std::uint32_t>(at);
  }
};

// Maps a value to its row. Sent values use a lookup table if they are dense, either within each
// partition or overall. A hash index holds all other values, and those whose table slot is already
// used by another partition.
class ValueIndex {
 public:
  ValueIndex(const std::vector<LogModel::Value>& rows,
             const std::vector<HistoryOverview::Partition>& partitions)
      : rows_(rows) {
    Extent all;
    std::uint64_t width = 0;  // The total width if each partition has its own range.
    bool dense = true;
    for (const HistoryOverview::Partition& partition : partitions) {
      all.add(partition.sent_values);
      dense = dense && (partition.sent_values.count == 0 || partition.sent_values.dense());
      if (dense) width += partition.sent_values.width();
    }

    std::uint32_t first = 0;
    for (const HistoryOverview::Partition& partition : partitions) {
      const Extent& extent = dense ? partition.sent_values : all;
      positions_.push_back({extent.low, first,
                            dense || all.dense() ? static_cast<std::uint32_t>(extent.width()) : 0});
      if (dense) first += positions_.back().width;
    }

    if (!dense) width = all.dense() ? all.width() : 0;
    table_.assign(width, no_row);
    if (table_.empty()) hashed_ = FlatIndex(all.count);
  }

  std::uint32_t find(std::uint32_t partition, std::int64_t value) const {
    if (const auto known_index = positions_[partition].find(value)) {
      const std::uint32_t row = table_[*known_index];
      if (row != no_row && rows_[row].partition == partition) return row;
    }
    if (!any_hashed_) return no_row;
    return hashed_.find(FlatIndex::hash(partition, static_cast<std::uint64_t>(value)),
                        [&](std::uint32_t at) {
                          return rows_[at].value == value && rows_[at].partition == partition;
                        });
  }

  // Requires: the value of `row` is not in the index yet.
  void insert(std::uint32_t row) {
    const LogModel::Value& value = rows_[row];
    if (const auto known_index = positions_[value.partition].find(value.value)) {
      std::uint32_t& slot = table_[*known_index];
      if (slot == no_row) {
        slot = row;
        return;
      }
    }
    any_hashed_ = true;
    hashed_.insert(hash(row), row, [&](std::uint32_t at) { return hash(at); });
  }

 private:
  std::uint64_t hash(std::uint32_t row) const {
    return FlatIndex::hash(rows_[row].partition, static_cast<std::uint64_t>(rows_[row].value));
  }

  const std::vector<LogModel::Value>& rows_;
  std::vector<Dense> positions_;  // Each partition's range in the table.
  std::vector<std::uint32_t> table_;
  FlatIndex hashed_;
  bool any_hashed_ = false;
};

// Finds or creates the row of an offset. The rows of dense partitions come first, in order, and all
// exist from the start.
class OffsetIndex {
 public:
  OffsetIndex(std::vector<LogModel::Offset>& rows,
              const std::vector<HistoryOverview::Partition>& partitions)
      : rows_(rows) {
    std::uint64_t size = 0;
    for (const HistoryOverview::Partition& partition : partitions) {
      const std::uint64_t width = partition.offsets.dense() ? partition.offsets.width() : 0;
      dense_.push_back({partition.offsets.low, static_cast<std::uint32_t>(size),
                        static_cast<std::uint32_t>(width)});
      size += width;
    }

    rows_.reserve(size);
    for (std::uint32_t p = 0; p < dense_.size(); ++p) {
      for (std::uint32_t i = 0; i < dense_[p].width; ++i)
        rows_.push_back({.offset = dense_[p].low + i, .partition = p});
    }
    dense_rows_ = static_cast<std::uint32_t>(size);
  }

  std::uint32_t row_of(std::uint32_t partition, std::int64_t offset) {
    const auto row = dense_[partition].find(offset);
    return row ? *row : scattered_row_of(partition, offset);
  }

  // For each partition, calls begin() and then visit(row) for the row of each known offset, in
  // order.
  template <class Begin, class Visit>
  void in_order(Begin begin, Visit visit) const {
    const auto before = [&](std::uint32_t a, std::uint32_t b) {
      return rows_[a].offset < rows_[b].offset;
    };
    std::vector<std::vector<std::uint32_t>> scattered(dense_.size());
    for (auto row = dense_rows_; row < rows_.size(); ++row)
      scattered[rows_[row].partition].push_back(row);

    for (std::uint32_t p = 0; p < dense_.size(); ++p) {
      begin();
      const std::uint32_t end = dense_[p].first + dense_[p].width;
      std::sort(scattered[p].begin(), scattered[p].end(), before);
      auto outside = scattered[p].begin();
      for (; outside != scattered[p].end() && rows_[*outside].offset < dense_[p].low; ++outside)
        visit(*outside);
      for (std::uint32_t row = dense_[p].first; row < end; ++row) {
        if (rows_[row].value_row != no_row) visit(row);
      }
      for (; outside != scattered[p].end(); ++outside) visit(*outside);
    }
  }

 private:
  std::uint32_t scattered_row_of(std::uint32_t partition, std::int64_t offset) {
    const std::uint64_t hash = FlatIndex::hash(partition, static_cast<std::uint64_t>(offset));
    std::uint32_t row = hashed_.find(hash, [&](std::uint32_t at) {
      return rows_[at].offset == offset && rows_[at].partition == partition;
    });
    if (row != no_row) return row;

    row = static_cast<std::uint32_t>(rows_.size());
    rows_.push_back({.offset = offset, .partition = partition});
    hashed_.insert(hash, row, [&](std::uint32_t at) {
      return FlatIndex::hash(rows_[at].partition, static_cast<std::uint64_t>(rows_[at].offset));
    });
    return row;
  }

  std::vector<LogModel::Offset>& rows_;
  // Each partition's range of rows. Offsets outside the range have scattered rows.
  std::vector<Dense> dense_;
  std::uint32_t dense_rows_ = 0;
  FlatIndex hashed_;
};

class Builder {
 public:
  explicit Builder(const LogHistory& history)
      : history_(history),
        model_(model_with_overview(history)),
        value_index_(model_.values, model_.overview.partitions),
        offset_index_(model_.offsets, model_.overview.partitions) {
    model_.value_rows.resize(history.records.size(), no_row);
    model_.offset_rows.resize(history.records.size(), no_row);
    model_.committed.assign(history.operations.size(), false);
    model_.read_partitions.assign(history.partitions.size(), false);

    std::uint64_t values = 0;
    for (const HistoryOverview::Partition& partition : model_.overview.partitions)
      values += partition.sent_values.count;
    model_.values.reserve(values);
    read_at_.reserve(values);
  }

  LogModel build() && {
    for_each_operation(history_, [&](std::uint32_t i, const LogOperation& operation) {
      add_sent(i, operation);
      add_polled(i, operation);
    });
    collect_unsent();
    position_indefinite_sends();
    rank_offsets();
    settle_conflicts();
    return std::move(model_);
  }

 private:
  static LogModel model_with_overview(const LogHistory& history) {
    LogModel model;
    model.overview = overview_of(history);
    return model;
  }

  std::uint32_t add_value(const LogRecord& record) {
    const auto row = static_cast<std::uint32_t>(model_.values.size());
    model_.values.push_back({.value = record.value, .partition = record.partition.value()});
    read_at_.push_back(no_event);
    value_index_.insert(row);
    return row;
  }

  // Registers a record at the offset that it reports. `value` is the row of the record's value.
  void place(std::uint32_t record, std::uint32_t row, std::uint32_t value,
             std::uint32_t operation) {
    model_.offset_rows[record] = row;
    LogModel::Offset& offset = model_.offsets[row];
    if (offset.value_row == no_row) {
      offset.value_row = value;
      offset.operation = operation;
    }
    LogModel::Value& entry = model_.values[value];
    if (entry.offset_row == no_row) entry.offset_row = row;
    if (entry.offset_row != row || offset.value_row != value)
      model_.conflicts.push_back({row, value, operation});
  }

  void add_sent(std::uint32_t index, const LogOperation& operation) {
    const RecordRange sent = history_.sent_range(operation);
    const bool ok = operation.outcome == Outcome::ok;
    if (ok) model_.committed[index] = true;
    for (std::uint32_t r = sent.begin; r < sent.end; ++r) {
      const LogRecord& record = history_.records[r];
      std::uint32_t row = value_index_.find(record.partition.value(), record.value);
      if (row == no_row) {
        row = add_value(record);
      } else {
        note_send_of_known_value(row, index);
      }
      model_.values[row].writer = index;
      model_.value_rows[r] = row;
      if (ok) position_sent(r, index);
    }
  }

  void position_sent(std::uint32_t record, std::uint32_t operation) {
    const LogRecord& at = history_.records[record];
    if (at.offset == no_offset) return;
    place(record, offset_index_.row_of(at.partition.value(), at.offset), model_.value_rows[record],
          operation);
  }

  // Handles a value that `operation` sends but that already has a row. Either an operation that
  // began earlier has polled the value, or the value is sent twice.
  void note_send_of_known_value(std::uint32_t row, std::uint32_t operation) {
    const LogModel::Value& value = model_.values[row];
    if (value.writer != no_row) return note_repetition(value, operation);
    if (value.first_ok_read == no_row) return;
    note_read_of(row, operation);
    // The read is impossible if it completed before the send began.
    if (read_at_[row] < history_.operations[operation].invoke_index)
      model_.unexplained_reads.push_back(row);
  }

  void note_repetition(const LogModel::Value& value, std::uint32_t operation) {
    if (model_.flaw) return;
    model_.flaw = fmt::format(
        "value {} of {} was sent by op {} and by op {}; values must be unique in a partition",
        history_.names.value(value.value), history_.partitions[value.partition], value.writer,
        operation);
  }

  // Records that an ok poll returned a value that `writer` sent.
  void note_read_of(std::uint32_t row, std::uint32_t writer) {
    switch (history_.operations[writer].outcome) {
      case Outcome::ok: ++model_.acknowledged_read; break;
      case Outcome::fail: model_.unexplained_reads.push_back(row); break;
      case Outcome::indefinite: committed_indefinite_.push_back(writer); break;
    }
  }

  void add_polled(std::uint32_t index, const LogOperation& operation) {
    const RecordRange polled = history_.polled_range(operation);
    const bool ok = operation.outcome == Outcome::ok;
    for (std::uint32_t r = polled.begin; r < polled.end; ++r) {
      const std::uint32_t row = row_of_polled(r, index);
      if (!ok || operation.completion_index >= read_at_[row]) continue;

      read_at_[row] = operation.completion_index;
      LogModel::Value& value = model_.values[row];
      const bool first = value.first_ok_read == no_row;
      value.first_ok_read = index;
      if (!first) continue;
      model_.read_partitions[value.partition] = true;
      if (value.writer != no_row) note_read_of(row, value.writer);
    }
  }

  // Links the polled record `r` to its value and offset rows, and returns the value row.
  std::uint32_t row_of_polled(std::uint32_t r, std::uint32_t operation) {
    const LogRecord& record = history_.records[r];
    const std::uint32_t partition = record.partition.value();
    std::uint32_t row = no_row;
    if (record.offset != no_offset) {
      row = offset_index_.row_of(partition, record.offset);
      const std::uint32_t known = model_.offsets[row].value_row;
      if (known != no_row && model_.values[known].value == record.value &&
          model_.values[known].offset_row == row) {
        model_.offset_rows[r] = row;
        model_.value_rows[r] = known;
        return known;
      }
    }

    std::uint32_t value = value_index_.find(partition, record.value);
    if (value == no_row) {
      value = add_value(record);
      polled_first_.push_back(value);
    }
    model_.value_rows[r] = value;

    if (row != no_row) {
      place(r, row, value, operation);
    } else if (history_.operations[operation].outcome == Outcome::ok) {
      model_.placeless_read = operation;
    }
    return value;
  }

  void collect_unsent() {
    for (const std::uint32_t row : polled_first_) {
      const LogModel::Value& value = model_.values[row];
      if (value.writer == no_row && value.first_ok_read != no_row)
        model_.unexplained_reads.push_back(row);
    }
    sort_unique(model_.unexplained_reads);
  }

  static void sort_unique(std::vector<std::uint32_t>& numbers) {
    std::sort(numbers.begin(), numbers.end());
    numbers.erase(std::unique(numbers.begin(), numbers.end()), numbers.end());
  }

  // An indefinite send did take effect if any of its values was read, so the offsets that it
  // received are valid. This does not hold for acks=1, where the next leader may reuse the offsets
  // of the send's other records.
  void position_indefinite_sends() {
    sort_unique(committed_indefinite_);
    for (const std::uint32_t operation : committed_indefinite_) {
      model_.committed[operation] = true;
      if (history_.operations[operation].acks != Acks::all) continue;
      const RecordRange sent = history_.sent_range(history_.operations[operation]);
      for (std::uint32_t r = sent.begin; r < sent.end; ++r) position_sent(r, operation);
    }
  }

  void rank_offsets() {
    model_.by_index.reserve(model_.offsets.size());
    const auto begin = [&] {
      model_.partition_base.push_back(static_cast<std::uint32_t>(model_.by_index.size()));
    };
    offset_index_.in_order(begin, [&](std::uint32_t row) {
      LogModel::Offset& offset = model_.offsets[row];
      offset.index =
          static_cast<std::uint32_t>(model_.by_index.size()) - model_.partition_base.back();
      model_.by_index.push_back(row);
      LogModel::Value& value = model_.values[offset.value_row];
      if (value.offset_row == row) value.first_index = value.last_index = offset.index;
    });
    begin();
  }

  // Removes duplicate conflicts, and widens each conflicting value's index range to include all its
  // offsets.
  void settle_conflicts() {
    auto& conflicts = model_.conflicts;
    std::sort(conflicts.begin(), conflicts.end());
    const auto same_pair = [](const LogModel::Conflict& a, const LogModel::Conflict& b) {
      return a.offset_row == b.offset_row && a.value_row == b.value_row;
    };
    conflicts.erase(std::unique(conflicts.begin(), conflicts.end(), same_pair), conflicts.end());

    for (const LogModel::Conflict& conflict : conflicts) {
      LogModel::Value& value = model_.values[conflict.value_row];
      const std::uint32_t index = model_.offsets[conflict.offset_row].index;
      value.first_index = std::min(value.first_index, index);
      value.last_index = value.last_index == no_row ? index : std::max(value.last_index, index);
    }
  }

  const LogHistory& history_;
  LogModel model_;
  ValueIndex value_index_;
  OffsetIndex offset_index_;
  std::vector<std::uint32_t> read_at_;  // The completion event of each value's first_ok_read.
  // The rows of values that were polled before this pass reached any send of them.
  std::vector<std::uint32_t> polled_first_;
  std::vector<std::uint32_t> committed_indefinite_;  // The indefinite sends that are committed.
};

}  // namespace

LogModel build_log_model(const LogHistory& history) { return Builder(history).build(); }

}  // namespace faultline::checkers
