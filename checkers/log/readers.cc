#include "checkers/log/readers.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "base/sort.h"
#include "checkers/log/log_model.h"

namespace faultline::checkers {
namespace {

class ReaderTable {
 public:
  ReaderTable(const LogHistory& history, const LogModel& model)
      : history_(history), model_(model) {}

  void add_operations(std::span<const std::int32_t> observers) {
    std::set<std::int32_t> ignored(observers.begin(), observers.end());
    for (const LogOperation& operation : history_.operations) {
      if (operation.final_read) ignored.insert(operation.process);
    }
    for (std::uint32_t i = 0; i < history_.operations.size(); ++i) {
      const LogOperation& operation = history_.operations[i];
      const bool took_effect = operation.outcome == Outcome::ok ||
                               (model_.committed[i] && operation.completion_index != no_event);
      if (took_effect && operation.record_count > 0 && !ignored.contains(operation.process))
        add(operation);
    }
  }

  void add_share_group(const ShareGroupHistory& group) {
    Partitions& reader = readers_[group.name];
    for (const ShareSubscription& subscribed : group.partitions)
      marks_of(reader, subscribed.partition);
    for (const ShareRequest& request : group.requests) {
      for (const SharePart& part : request.parts) {
        for (const ShareDelivery& delivery : part.delivered) {
          const std::uint32_t below = count_below(part.partition, delivery.offset + 1);
          if (delivery.value && request.ended &&
              below > count_below(part.partition, delivery.offset))
            marks_of(reader, part.partition)[below - 1].note(*request.ended, true);
        }
      }
    }
  }

  std::vector<ReaderProgress> take() && {
    std::vector<ReaderProgress> all;
    for (auto& [name, partitions] : readers_) {
      ReaderProgress& reader = all.emplace_back(ReaderProgress{name, {}});
      for (auto& [partition, marks] : partitions) add_passages(partition, marks, reader.records);
    }
    return all;
  }

 private:
  struct Mark {
    Time passed = no_deadline;
    bool was_read = false;
    std::uint32_t value_row = no_row;  // What the reader got first. A lost record has a successor.

    void note(Time at, bool is_read) {
      passed = std::min(passed, at);
      was_read = was_read || is_read;
    }
  };
  /// Each partition has a mark for each of its known offsets.
  using Partitions = std::map<PartitionIndex, std::vector<Mark>>;

  Partitions& reader_of(const LogOperation& operation) {
    if (const std::uint32_t group = history_.details_of(operation).group; group != 0)
      return readers_[history_.groups[group]];
    const auto named = history_.names.processes.find(operation.process);
    return named != history_.names.processes.end()
               ? readers_[named->second]
               : readers_["process " + std::to_string(operation.process)];
  }

  std::vector<Mark>& marks_of(Partitions& reader, PartitionIndex partition) const {
    return reader.try_emplace(partition, model_.index_count(partition.value())).first->second;
  }

  /// Returns how many known offsets of the partition are below `offset`.
  std::uint32_t count_below(PartitionIndex partition, std::int64_t offset) const {
    const std::uint32_t p = partition.value();
    const auto rows =
        std::span(model_.by_index).subspan(model_.partition_base[p], model_.index_count(p));
    const auto is_below = [&](std::uint32_t row) { return model_.offsets[row].offset < offset; };
    return static_cast<std::uint32_t>(std::ranges::partition_point(rows, is_below) - rows.begin());
  }

  void add(const LogOperation& operation) {
    // The position of a group is what it has committed, wherever its members seek.
    if (operation.kind == OperationKind::assign) assigned_.insert(operation.process);
    const bool moves =
        operation.kind == OperationKind::commit ||
        (operation.kind == OperationKind::seek && assigned_.contains(operation.process));
    if (moves || operation.kind == OperationKind::assign ||
        operation.kind == OperationKind::subscribe) {
      Partitions& reader = reader_of(operation);
      for (const LogRecord& record : history_.records_of(operation)) {
        std::vector<Mark>& marks = marks_of(reader, record.partition);
        const std::uint32_t below = moves ? count_below(record.partition, record.offset) : 0;
        if (below > 0) marks[below - 1].note(operation.completed, false);
      }
    }

    const RecordRange polled = history_.polled_range(operation);
    if (polled.begin == polled.end) return;
    Partitions& reader = reader_of(operation);
    for (std::uint32_t r = polled.begin; r < polled.end; ++r) {
      const std::uint32_t index = model_.index_of(r);
      if (index == no_row) continue;
      Mark& mark = marks_of(reader, history_.records[r].partition)[index];
      if (!mark.was_read) mark.value_row = model_.value_rows[r];
      mark.note(operation.completed, true);
    }
  }

  void add_passages(PartitionIndex partition, std::vector<Mark>& marks,
                    std::vector<Passage>& records) const {
    if (!marks.empty()) marks.back().note(replaced_at(history_, partition), false);
    for (std::size_t i = marks.size(); i-- > 1;) marks[i - 1].note(marks[i].passed, false);
    for (std::uint32_t index = 0; index < marks.size(); ++index) {
      const std::uint32_t row = marks[index].value_row != no_row
                                    ? marks[index].value_row
                                    : model_.at_index(partition.value(), index).value_row;
      const LogModel::Value& value = model_.values[row];
      if (value.writer == no_row || value.first_index != index) continue;
      const LogOperation& send = history_.operations[value.writer];
      if (send.told() != Outcome::ok) continue;
      records.push_back({partition, send.invoked, send.completed, marks[index].passed,
                         marks[index].was_read, attributes_of(send, row)});
    }
  }

  RecordAttributes attributes_of(const LogOperation& send, std::uint32_t value_row) const {
    const RecordRange sent = history_.sent_range(send);
    for (std::uint32_t r = sent.begin; r < sent.end; ++r) {
      if (model_.value_rows[r] == value_row) return history_.attributes_of(r);
    }
    return {};
  }

  const LogHistory& history_;
  const LogModel& model_;
  std::map<std::string, Partitions> readers_;
  std::set<std::int32_t> assigned_;  // The processes that read without a group.
};

// A reader that builds a table from a compacted topic keeps such a key for ever.
std::uint64_t count_stale_keys(const ReaderProgress& reader) {
  struct Key {
    bool has_value = false;   // In the reader's table.
    bool is_deleted = false;  // By the last record that the reader has passed.
  };
  std::map<std::pair<PartitionIndex, std::int64_t>, Key> keys;
  for (const Passage& record : reader.records) {
    if (record.attributes.key == RecordAttributes::no_key) continue;
    Key& key = keys[{record.partition, record.attributes.key}];
    if (record.was_read) key.has_value = !record.attributes.tombstone;
    key.is_deleted = record.attributes.tombstone && record.passed != no_deadline;
  }
  return static_cast<std::uint64_t>(std::ranges::count_if(
      keys, [](const auto& key) { return key.second.has_value && key.second.is_deleted; }));
}

}  // namespace

Time replaced_at(const LogHistory& history, PartitionIndex partition) {
  const auto old = history.topic_partitions.find(partition);
  if (old == history.topic_partitions.end()) return no_deadline;
  std::set<PartitionIndex> successors;
  for (auto later = std::next(old); later != history.topic_partitions.end(); ++later) {
    if (later->second == old->second) successors.insert(later->first);
  }
  if (successors.empty()) return no_deadline;

  for (const LogOperation& send : history.operations) {
    for (const LogRecord& record : history.sent_by(send)) {
      if (send.told() == Outcome::ok && successors.contains(record.partition))
        return send.completed;
    }
  }
  return no_deadline;
}

std::vector<ReaderProgress> progress_of_readers(const LogHistory& history, const LogModel& model,
                                                std::span<const std::int32_t> observers) {
  ReaderTable table(history, model);
  table.add_operations(observers);
  for (const ShareGroupHistory& group : history.shares.groups) table.add_share_group(group);
  return std::move(table).take();
}

ReaderService service_of(const ReaderProgress& reader, Time work_end) {
  ReaderService service{.name = reader.name, .stale_keys = count_stale_keys(reader)};
  std::vector<Duration> latencies;
  std::vector<std::pair<Time, std::int64_t>> lag_steps;
  for (const Passage& record : reader.records) {
    service.read += record.was_read ? 1 : 0;
    service.skipped += !record.was_read && record.passed != no_deadline ? 1 : 0;
    if (record.was_read && record.sent < work_end) latencies.push_back(record.passed - record.sent);
    if (record.acknowledged >= std::min(record.passed, work_end)) continue;
    lag_steps.emplace_back(record.acknowledged, 1);
    lag_steps.emplace_back(record.passed, -1);
  }

  sort_range(lag_steps);
  std::int64_t lag = 0;
  for (const auto& [at, step] : lag_steps)
    service.worst_lag = std::max(service.worst_lag, lag += step);
  service.latency = latency_of(std::move(latencies));
  return service;
}

}  // namespace faultline::checkers
