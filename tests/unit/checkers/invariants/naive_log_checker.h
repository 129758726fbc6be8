// A literal implementation of the definitions in docs/reference/history-format.md, with maps and
// nested loops. It is the reference for the fast checker.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "checkers/log/check_log.h"

namespace faultline::checkers {

class NaiveLogChecker {
 public:
  NaiveLogChecker(const LogHistory& history, const LogPromises& rules)
      : history_(history), rules_(rules) {
    for (const RetentionPolicy& policy : rules.retention)
      retained_[policy.partition.value()] = policy.log_start;
  }

  std::map<std::string, std::uint64_t> counts() {
    collect();
    check_values();
    for (const auto& [position, values] : log_)
      count(anomaly::inconsistent_offsets, values.size() > 1);
    for (const LogOperation& operation : history_.operations) {
      const bool own = std::any_of(history_.polled_by(operation).begin(),
                                   history_.polled_by(operation).end(), [&](const auto& r) {
                                     const auto writer =
                                         writer_.find({r.partition.value(), r.value});
                                     return writer != writer_.end() && writer->second == &operation;
                                   });
      count(anomaly::precommitted_read, operation.kind == OperationKind::txn && own);
      const bool happened =
          rules_.indefinite_in_order ? committed(operation) : operation.outcome == Outcome::ok;
      if (happened) check_order(operation, true);
      if (!operation.rebalanced && (happened || rules_.rewinds_on_abort))
        check_order(operation, false);
    }
    std::erase_if(counts_, [](const auto& entry) { return entry.second == 0; });
    return counts_;
  }

  /// Returns the indices of the records that checkers/log/replacements.h calls replaced. Call
  /// counts() first.
  std::set<std::uint32_t> replaced() const {
    std::set<std::uint32_t> found;
    for (const LogOperation& send : history_.operations) {
      for (auto [r, end] = history_.sent_range(send); r < end; ++r) {
        if (send.outcome == Outcome::ok && is_replaced(send, history_.records[r])) found.insert(r);
      }
    }
    return found;
  }

 private:
  /// A (partition, value) or (partition, offset) pair.
  using Key = std::pair<std::uint32_t, std::int64_t>;

  void count(std::string_view name, bool happened) {
    counts_[std::string(name)] += happened ? 1 : 0;
  }

  void collect() {
    for (const LogOperation& operation : history_.operations) {
      for (const LogRecord& record : history_.sent_by(operation))
        writer_[{record.partition.value(), record.value}] = &operation;
      for (const LogRecord& record : history_.polled_by(operation)) {
        if (operation.outcome == Outcome::ok)
          readers_[{record.partition.value(), record.value}].push_back(&operation);
      }
    }
    for (const LogOperation& operation : history_.operations) {
      for (const bool sends : {true, false}) {
        if (sends && !committed(operation)) continue;
        for (const LogRecord& record : side_of(operation, sends)) {
          if (record.offset != no_offset)
            log_[{record.partition.value(), record.offset}].insert(record.value);
        }
      }
    }
  }

  std::vector<std::pair<const LogOperation*, LogRecord>> sightings(PartitionIndex partition) const {
    std::vector<std::pair<const LogOperation*, LogRecord>> all;
    for (const LogOperation& operation : history_.operations) {
      for (const bool sends : {true, false}) {
        for (const LogRecord& record : side_of(operation, sends)) {
          if (operation.outcome == Outcome::ok && record.partition == partition &&
              record.offset != no_offset)
            all.emplace_back(&operation, record);
        }
      }
    }
    return all;
  }

  bool is_replaced(const LogOperation& send, const LogRecord& record) const {
    const std::uint32_t partition = record.partition.value();
    const std::vector<std::int64_t> offsets = offsets_of({partition, record.value});
    if (offsets.empty()) return false;
    std::uint32_t since = record.offset == no_offset ? no_event : send.completion_index;
    if (const auto readers = readers_.find({partition, record.value});
        record.offset == no_offset && readers != readers_.end()) {
      for (const LogOperation* poll : readers->second)
        since = std::min(since, poll->completion_index);
    }
    for (const auto& [operation, seen] : sightings(record.partition)) {
      if (seen.value == record.value) since = std::max(since, operation->invoke_index);
    }

    return std::ranges::any_of(sightings(record.partition), [&](const auto& sighting) {
      const auto& [operation, seen] = sighting;
      if (log_.at({partition, seen.offset}).size() < 2) return false;
      if (offsets == std::vector{seen.offset} && operation->invoke_index > since) return true;
      const auto writer = writer_.find({partition, seen.value});
      return seen.offset <= offsets.front() && writer != writer_.end() &&
             writer->second->invoke_index > since;
    });
  }

  std::span<const LogRecord> side_of(const LogOperation& operation, bool sends) const {
    return sends ? history_.sent_by(operation) : history_.polled_by(operation);
  }

  bool committed(const LogOperation& operation) const {
    if (operation.outcome != Outcome::indefinite) return operation.outcome == Outcome::ok;
    const auto records = history_.sent_by(operation);
    return std::any_of(records.begin(), records.end(), [&](const LogRecord& record) {
      return readers_.contains({record.partition.value(), record.value});
    });
  }

  std::int64_t index_of_offset(Key position) const {
    return std::count_if(log_.begin(), log_.end(), [&](const auto& entry) {
      return entry.first.first == position.first && entry.first.second < position.second;
    });
  }

  std::vector<std::int64_t> offsets_of(Key value) const {
    std::vector<std::int64_t> offsets;
    for (const auto& [position, values] : log_) {
      if (position.first == value.first && values.contains(value.second))
        offsets.push_back(position.second);
    }
    return offsets;
  }

  std::optional<std::int64_t> index_of(const LogRecord& record) const {
    const std::uint32_t partition = record.partition.value();
    if (record.offset != no_offset && log_.contains({partition, record.offset}))
      return index_of_offset({partition, record.offset});
    const std::vector<std::int64_t> offsets = offsets_of({partition, record.value});
    if (offsets.empty()) return std::nullopt;
    return index_of_offset({partition, offsets.front()});
  }

  std::int64_t retained(std::uint32_t partition) const {
    const auto bound = retained_.find(partition);
    return bound == retained_.end() ? 0 : bound->second;
  }

  void check_values() {
    std::set<Key> values;
    for (const auto& [position, held] : log_) {
      for (const std::int64_t value : held) values.insert({position.first, value});
    }
    for (const Key& value : values) count(anomaly::duplicate, offsets_of(value).size() > 1);
    for (const auto& [value, readers] : readers_) check_read_value(value, readers);
    for (const auto& [value, writer] : writer_) {
      if (!readers_.contains(value) && committed(*writer)) check_unread_value(value, *writer);
      if (readers_.contains(value) && writer->outcome == Outcome::ok)
        check_whether_still_there(value, *writer);
    }
  }

  void check_read_value(Key value, const std::vector<const LogOperation*>& readers) {
    const auto writer = writer_.find(value);
    const bool failed = writer != writer_.end() && writer->second->outcome == Outcome::fail;
    count(anomaly::aborted_read, failed);
    count(anomaly::garbage_read,
          writer == writer_.end() ||
              (!failed && std::any_of(readers.begin(), readers.end(), [&](const auto* read) {
                return read->completion_index < writer->second->invoke_index;
              })));
  }

  void check_unread_value(Key value, const LogOperation& writer) {
    const std::vector<std::int64_t> offsets = offsets_of(value);
    const std::int64_t required_from = retained(value.first);
    if (required_from > 0 && (offsets.empty() || offsets.back() < required_from)) return;
    std::int64_t bound = -1;
    for (const auto& [other, readers] : readers_) {
      const std::vector<std::int64_t> positions = offsets_of(other);
      if (other.first == value.first && !positions.empty())
        bound = std::max(bound, index_of_offset({other.first, positions.front()}));
    }
    const bool lost = !offsets.empty() && index_of_offset({value.first, offsets.back()}) <= bound;
    count(anomaly::lost_write, lost);
    const LogOperation* last = last_final_read(value.first);
    const bool read_after = last != nullptr && last->invoke_index > writer.completion_index;
    const bool shown = read_after && (!last->read_committed ||
                                      (!offsets.empty() && offsets.front() < last->end_offset));
    count(anomaly::unseen, !lost && writer.outcome == Outcome::ok && shown);
  }

  const LogOperation* last_final_read(std::uint32_t partition) const {
    const LogOperation* last = nullptr;
    for (const LogOperation& operation : history_.operations) {
      const bool is_one = operation.final_read && operation.outcome == Outcome::ok &&
                          operation.end_offset != no_offset;
      if (is_one && operation.end_partition.value() == partition) last = &operation;
    }
    return last;
  }

  void check_whether_still_there(Key value, const LogOperation& writer) {
    const std::vector<std::int64_t> offsets = offsets_of(value);
    const LogOperation* last = last_final_read(value.first);
    if (last == nullptr || last->read_committed || last->invoke_index <= writer.completion_index ||
        offsets.empty())
      return;
    if (offsets.back() < retained(value.first)) return;
    bool seen = false;
    for (const LogOperation& operation : history_.operations) {
      const bool polls =
          operation.kind == OperationKind::poll || operation.kind == OperationKind::txn;
      if (operation.process != last->process || !polls) continue;
      seen = seen || operation.outcome != Outcome::ok;  // The operation's result is unknown.
      for (const LogRecord& record : side_of(operation, false))
        seen = seen || (record.partition.value() == value.first && record.value == value.second);
    }
    count(anomaly::lost_write, !seen || offsets.front() >= last->end_offset);
  }

  std::vector<LogRecord> placed_records(const LogOperation& operation, bool sends,
                                        std::uint32_t partition) const {
    std::vector<LogRecord> result;
    for (const LogRecord& record : side_of(operation, sends)) {
      if (record.partition.value() == partition && index_of(record)) result.push_back(record);
    }
    return result;
  }

  void check_order(const LogOperation& operation, bool sends) {
    for (std::uint32_t p = 0; p < history_.partitions.size(); ++p) {
      const std::vector<LogRecord> records = placed_records(operation, sends, p);
      for (std::size_t i = 1; i < records.size(); ++i)
        check_step(sends, true, records[i - 1], records[i]);
      if (records.empty()) continue;
      if (const auto before = position_before(operation, sends, p))
        check_step(sends, false, *before, records.front());
    }
  }

  // Returns the last record of the process's last finished operation of this kind, unless the
  // process's position was reset.
  std::optional<LogRecord> position_before(const LogOperation& operation, bool sends,
                                           std::uint32_t partition) const {
    const LogOperation* last = nullptr;
    for (const LogOperation& other : history_.operations) {
      const bool counts = other.process == operation.process && other.outcome == Outcome::ok &&
                          other.completion_index < operation.invoke_index &&
                          !placed_records(other, sends, partition).empty();
      if (counts) last = &other;
    }
    if (last == nullptr) return std::nullopt;
    if (!sends && forgotten(*last, operation, partition)) return std::nullopt;
    return placed_records(*last, sends, partition).back();
  }

  bool forgotten(const LogOperation& from, const LogOperation& to, std::uint32_t partition) const {
    for (const LogOperation& other : history_.operations) {
      if (other.process != from.process) continue;
      const auto records = history_.records_of(other);
      const bool listed = std::any_of(records.begin(), records.end(), [&](const LogRecord& record) {
        return record.partition.value() == partition;
      });
      const auto between = [&](std::uint32_t event) {
        return event > from.invoke_index && event < to.invoke_index;
      };
      const bool placed = std::ranges::any_of(records, [&](const LogRecord& record) {
        return record.partition.value() == partition && record.offset != no_offset;
      });
      const bool assigns = other.kind == OperationKind::assign && other.outcome != Outcome::fail;
      const bool moves =
          (assigns && (placed || !listed)) || (other.kind == OperationKind::seek && listed);
      if (moves && (between(other.invoke_index) || between(other.completion_index))) return true;
      const auto polled = history_.polled_by(other);
      const bool half_done =
          other.outcome != Outcome::ok &&
          std::any_of(polled.begin(), polled.end(), [&](const LogRecord& record) {
            return record.partition.value() == partition;
          });
      if (half_done && !rules_.rewinds_on_abort && between(other.completion_index)) return true;
      if (other.rebalanced && between(other.invoke_index) &&
          other.completion_index < to.invoke_index)
        return true;
    }
    return false;
  }

  void check_step(bool sends, bool internal, const LogRecord& from, const LogRecord& to) {
    const std::int64_t before = *index_of(from);
    const std::int64_t after = *index_of(to);
    const bool back = after - before < 1;
    if (sends) {
      count(internal ? anomaly::int_nonmonotonic_send : anomaly::nonmonotonic_send, back);
      count(anomaly::int_send_skip, internal && after - before > 1);
      return;
    }
    count(internal ? anomaly::int_nonmonotonic_poll : anomaly::nonmonotonic_poll, back);
    const std::uint32_t partition = from.partition.value();
    const bool skips = std::any_of(log_.begin(), log_.end(), [&](const auto& entry) {
      const std::int64_t index = entry.first.first == partition ? index_of_offset(entry.first) : -1;
      return index > before && index < after && entry.first.second >= retained(partition);
    });
    count(internal ? anomaly::int_poll_skip : anomaly::poll_skip, skips);
  }

  const LogHistory& history_;
  const LogPromises& rules_;
  std::map<std::uint32_t, std::int64_t> retained_;
  std::map<Key, const LogOperation*> writer_;
  std::map<Key, std::vector<const LogOperation*>> readers_;  // ok polls only
  std::map<Key, std::set<std::int64_t>> log_;
  std::map<std::string, std::uint64_t> counts_;
};

}  // namespace faultline::checkers
