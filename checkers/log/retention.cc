// Checks that a log discards only what its policy allows, and that it keeps the last value of each
// key.
//
// A record's age is measured at the invocation of the partition's last final read, because that
// read reveals which records are missing. The age counts from the record's timestamp or, without a
// timestamp, from the completion of its send.
#include <algorithm>
#include <map>

#include "checkers/log/log_rules.h"

namespace faultline::checkers {

namespace {

// The attributes of one value, merged from all operations that mention it.
struct Held {
  std::uint32_t value_row = 0;
  std::int64_t offset = 0;
  std::int64_t key = RecordAttributes::no_key;
  bool tombstone = false;
  std::int64_t bytes = 0;
  Time written{};
};

class PartitionLog {
 public:
  PartitionLog(const LogCheck& check, std::uint32_t partition)
      : check_(check), partition_(partition) {
    const LogHistory& history = check.history;
    rows_of_values();
    for (std::uint32_t i = 0; i < history.operations.size(); ++i) {
      const LogOperation& operation = history.operations[i];
      if (!operation.final_read || operation.outcome != Outcome::ok) continue;
      for (const LogRecord& record : history.polled_by(operation)) {
        if (record.partition.value() != partition) continue;
        first_final_ = std::min(first_final_, operation.invoke_index);
      }
      if (operation.end_offset == no_offset || operation.end_partition.value() != partition)
        continue;
      first_final_ = std::min(first_final_, operation.invoke_index);
      final_read_ = i;
    }
  }

  const std::vector<Held>& held() const { return held_; }
  /// Returns the keys of records whose position is unknown. Such a record may even come after all
  /// other records with its key.
  const std::vector<std::int64_t>& unplaced_keys() const { return unplaced_keys_; }
  std::uint32_t final_read() const { return final_read_; }
  Time now() const { return check_.history.operations[final_read_].invoked; }

  /// Returns whether the record was acknowledged before the final reads began. Those reads must
  /// return such a record unless the log was allowed to remove it.
  bool settled(const Held& held) const {
    const std::uint32_t writer = check_.model.values[held.value_row].writer;
    if (writer == no_row || check_.history.operations[writer].outcome != Outcome::ok) return false;
    return check_.history.operations[writer].completion_index < first_final_;
  }

  /// Returns, for each element of held(), whether a final read returned it.
  std::vector<bool> returned() const {
    std::vector<bool> by_row(check_.model.values.size(), false);
    for (const LogOperation& operation : check_.history.operations) {
      if (!operation.final_read || operation.outcome != Outcome::ok) continue;
      const RecordRange polled = check_.history.polled_range(operation);
      for (std::uint32_t r = polled.begin; r < polled.end; ++r)
        by_row[check_.model.value_rows[r]] = true;
    }
    std::vector<bool> result;
    for (const Held& held : held_) result.push_back(by_row[held.value_row]);
    return result;
  }

 private:
  void rows_of_values() {
    std::map<std::uint32_t, Held> by_value;
    const LogHistory& history = check_.history;
    for (const LogOperation& operation : history.operations) {
      if (!has_values(operation.kind)) continue;
      for (std::uint32_t r = operation.first_record;
           r < operation.first_record + operation.record_count; ++r) {
        if (history.records[r].partition.value() == partition_)
          learn(by_value[check_.model.value_rows[r]], r, operation);
      }
    }

    for (const auto& [row, held] : by_value) {
      const LogModel::Value& value = check_.model.values[row];
      if (value.offset_row == no_row) {
        const bool failed =
            value.writer != no_row && history.operations[value.writer].outcome == Outcome::fail;
        if (!failed && held.key != RecordAttributes::no_key) unplaced_keys_.push_back(held.key);
        continue;
      }
      held_.push_back(held);
      held_.back().value_row = row;
      held_.back().offset =
          check_.model.at_index(partition_, check_.model.values[row].first_index).offset;
    }

    std::sort(held_.begin(), held_.end(),
              [](const Held& a, const Held& b) { return a.offset < b.offset; });
  }

  void learn(Held& held, std::uint32_t record, const LogOperation& operation) const {
    const RecordAttributes known = check_.history.attributes_of(record);
    if (known.key != RecordAttributes::no_key) held.key = known.key;
    held.tombstone = held.tombstone || known.tombstone;
    held.bytes = std::max<std::int64_t>(held.bytes, known.bytes);
    const RecordRange sent = check_.history.sent_range(operation);
    const bool sends =
        operation.outcome == Outcome::ok && record >= sent.begin && record < sent.end;
    if (known.timestamp != RecordAttributes::no_time) {
      held.written = known.timestamp;
    } else if (sends && held.written == Time{}) {
      held.written = operation.completed;
    }
  }

  const LogCheck& check_;
  const std::uint32_t partition_;
  std::vector<Held> held_;
  std::vector<std::int64_t> unplaced_keys_;
  std::uint32_t final_read_ = no_row;
  std::uint32_t first_final_ = no_event;
};

void add(const LogCheck& check, std::string_view name, std::uint32_t partition, const Held& held,
         const PartitionLog& log, const Sentence& why) {
  const LogModel::Value& value = check.model.values[held.value_row];
  if (is_loss(name)) check.mark_lost(value);
  check.found.add(name, [&] {
    Finding finding{
        .subject = check.history.subject(partition),
        .witness = {log.final_read()},
        .sentence = say("value {} at offset {} of {} {}", part::Value{value.value},
                        part::Offset{held.offset}, check.history.partitions[partition], why)};
    if (value.writer != no_row) finding.witness.insert(finding.witness.begin(), value.writer);
    return finding;
  });
}

/// Reports records below the log start whose deletion was not justified by age, log size or an
/// explicit request.
void check_deletions(const LogCheck& check, const RetentionPolicy& policy) {
  const std::uint32_t p = policy.partition.value();
  const PartitionLog log(check, p);
  if (log.final_read() == no_row) return;

  std::int64_t later_bytes = 0;
  bool sizes_known = true;
  for (auto held = log.held().rbegin(); held != log.held().rend(); ++held) {
    const bool by_size =
        policy.retention_bytes && (!sizes_known || later_bytes >= *policy.retention_bytes);
    const bool by_time = policy.retention && log.now() - held->written > *policy.retention;
    sizes_known = sizes_known && held->bytes > 0;
    later_bytes += held->bytes;

    if (held->offset >= policy.log_start || held->offset < policy.deleted_below || by_size ||
        by_time)
      continue;
    if (!log.settled(*held)) continue;
    add(check, anomaly::deleted_early, p, *held, log,
        say("is below the log start {}, but nothing allowed its deletion",
            part::Offset{policy.log_start}));
  }
}

void check_compaction(const LogCheck& check, const RetentionPolicy& policy) {
  const std::uint32_t p = policy.partition.value();
  const PartitionLog log(check, p);
  if (log.final_read() == no_row) return;

  const std::vector<bool> returned = log.returned();
  // The loop walks the log backwards. This map holds each key seen so far, and whether its newest
  // record is a tombstone that has been removed.
  std::map<std::int64_t, bool> later;
  for (const std::int64_t key : log.unplaced_keys()) later.try_emplace(key, false);

  for (std::size_t i = log.held().size(); i-- > 0;) {
    const Held& held = log.held()[i];
    if (held.key == RecordAttributes::no_key || held.offset < policy.log_start) continue;
    const auto [entry, last] = later.try_emplace(held.key, false);
    if (!log.settled(held)) continue;

    const Duration age = log.now() - held.written;
    if (returned[i]) {
      if (!last && entry->second) {
        add(check, anomaly::key_resurrected, p, held, log,
            say("is back, although the later tombstone of key {} is gone", held.key));
      }
    } else if (!last) {
      if (age <= policy.min_compaction_lag)
        add(check, anomaly::compacted_early, p, held, log,
            "is gone before the compaction lag has passed");
    } else if (!held.tombstone) {
      add(check, anomaly::key_lost, p, held, log,
          say("is gone, though it is the last of key {}", held.key));
    } else {
      entry->second = true;
      if (age <= policy.delete_retention)
        add(check, anomaly::tombstone_lost, p, held, log,
            "is a tombstone, and gone before readers had the time to see it");
    }
  }
}

}  // namespace

void find_early_deletions(const LogCheck& check) {
  for (const RetentionPolicy& policy : check.promises.retention) {
    if (policy.log_start > policy.deleted_below) check_deletions(check, policy);
  }
}

void find_compaction_errors(const LogCheck& check) {
  for (const RetentionPolicy& policy : check.promises.retention) {
    if (policy.compact) check_compaction(check, policy);
  }
}

}  // namespace faultline::checkers
