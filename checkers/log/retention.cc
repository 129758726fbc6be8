// Checks that a log discards only what its policy allows, and that it keeps the last value of each
// key.
//
// A record's age counts from its timestamp or, without a timestamp, from the completion of its
// send. For compaction it is measured at the invocation of the partition's last final read. For
// retention it is measured at the end of the first read that shows that the record is gone.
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
  /// Returns the size of the records without a position, or nothing if it is unknown. A replica may
  /// have counted them, even if they were truncated later.
  std::optional<std::int64_t> unplaced_bytes() const { return unplaced_bytes_; }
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
        if (held.bytes == 0) unplaced_bytes_.reset();
        if (unplaced_bytes_) *unplaced_bytes_ += held.bytes;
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
  std::optional<std::int64_t> unplaced_bytes_ = 0;
  std::uint32_t final_read_ = no_row;
  std::uint32_t first_final_ = no_event;
};

void add(const LogCheck& check, std::string_view name, std::uint32_t partition, const Held& held,
         std::uint32_t read, const Sentence& why) {
  const LogModel::Value& value = check.model.values[held.value_row];
  if (is_loss(name)) check.mark_lost(value);
  check.found.add(name, [&] {
    Finding finding{
        .subject = check.history.subject(partition),
        .witness = {read},
        .sentence = say("value {} at offset {} of {} {}", part::Value{value.value},
                        part::Offset{held.offset}, check.history.partitions[partition], why)};
    if (value.writer != no_row) finding.witness.insert(finding.witness.begin(), value.writer);
    return finding;
  });
}

// Returns, for each element of held(), the first poll in which a consumer skipped it, or no_row.
std::vector<std::uint32_t> first_skips(const LogHistory& history, const RetentionPolicy& policy,
                                       const std::vector<Held>& held) {
  std::vector<std::uint32_t> skips(held.size(), no_row);

  std::map<std::int32_t, std::int64_t> last_read;  // By process.
  for (std::uint32_t i = 0; i < history.operations.size(); ++i) {
    const LogOperation& operation = history.operations[i];
    const bool polls = operation.kind == OperationKind::poll;
    // A group whose offset has been deleted may reset it to the end, and records no seek.
    const bool may_reset = history.details_of(operation).group != 0 && policy.log_start > 0;
    if (operation.outcome != Outcome::ok || operation.rebalanced || may_reset ||
        (!polls && operation.kind != OperationKind::seek)) {
      last_read.erase(operation.process);
      continue;
    }

    for (const LogRecord& record : history.records_of(operation)) {
      if (record.partition != policy.partition) continue;
      if (record.offset == no_offset) {
        last_read.erase(operation.process);
        continue;
      }

      std::int64_t& last = last_read.try_emplace(operation.process, record.offset).first->second;
      for (auto skipped = std::ranges::upper_bound(held, last, {}, &Held::offset);
           polls && skipped != held.end() && skipped->offset < record.offset; ++skipped) {
        std::uint32_t& first = skips[static_cast<std::size_t>(skipped - held.begin())];
        first = std::min(first, i);
      }
      last = polls ? record.offset : record.offset - 1;
    }
  }
  return skips;
}

/// Reports records below the log start whose deletion was not justified by age, log size or an
/// explicit request.
void check_deletions(const LogCheck& check, const RetentionPolicy& policy) {
  const std::uint32_t p = policy.partition.value();
  const PartitionLog log(check, p);
  const std::vector<bool> returned = log.returned();
  const std::vector<std::uint32_t> skips = policy.skips_only_a_prefix()
                                               ? first_skips(check.history, policy, log.held())
                                               : std::vector(log.held().size(), no_row);

  // The records that were written after a skip cannot have caused it.
  std::map<std::uint32_t, std::int64_t> bytes_after{{no_row, 0}};
  for (const std::uint32_t skip : skips) {
    if (!bytes_after.try_emplace(skip).second) continue;
    for (const Held& held : log.held())
      bytes_after[skip] += held.written > check.history.operations[skip].completed ? held.bytes : 0;
  }

  std::optional<std::int64_t> later_bytes = log.unplaced_bytes();
  for (std::size_t i = log.held().size(); i-- > 0;) {
    const Held& held = log.held()[i];
    const bool by_size =
        policy.retention_bytes &&
        (!later_bytes || *later_bytes - bytes_after[skips[i]] >= *policy.retention_bytes);
    if (held.bytes == 0) later_bytes.reset();
    if (later_bytes) *later_bytes += held.bytes;
    if (held.offset >= policy.log_start || held.offset < policy.deleted_below || by_size) continue;
    // The log start may have moved on after the final read.
    if (!log.settled(held) || (returned[i] && skips[i] == no_row)) continue;

    const std::uint32_t read = std::min(skips[i], log.final_read());
    if (read == no_row) continue;
    const Duration age = check.history.operations[read].completed - held.written;
    if (policy.retention && age > *policy.retention) continue;

    Sentence why = say("is below the log start {}, but nothing allowed its deletion",
                       part::Offset{policy.log_start});
    if (policy.retention)
      why += say("; it was {} ms old when {} missed it, and retention.ms is {}", age / 1ms,
                 part::Operation{read}, *policy.retention / 1ms);
    if (policy.retention_bytes)
      why += say("; fewer than retention.bytes, {}, followed it", *policy.retention_bytes);
    add(check, anomaly::deleted_early, p, held, read, why);
  }
}

// Each replica compacts on its own, so a consumer may have missed a record that the final read
// returns. That is wrong only if no replica was allowed to remove the record.
void check_skip(const LogCheck& check, const RetentionPolicy& policy, const Held& held,
                bool is_last, std::uint32_t poll) {
  const Duration age = check.history.operations[poll].completed - held.written;
  const bool is_young = age >= Duration::zero() && age < policy.min_compaction_lag;
  if (!is_young && (!is_last || held.tombstone)) return;
  add(check, anomaly::poll_skip, policy.partition.value(), held, poll,
      say("was skipped by {}, although {}", part::Operation{poll},
          is_young ? "the compaction lag had not passed" : "it is the last of its key"));
}

void check_compaction(const LogCheck& check, const RetentionPolicy& policy) {
  const std::uint32_t p = policy.partition.value();
  const PartitionLog log(check, p);
  if (log.final_read() == no_row) return;

  const std::vector<bool> returned = log.returned();
  const std::vector<std::uint32_t> skips = first_skips(check.history, policy, log.held());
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
      if (skips[i] != no_row && check.promises.polls_take_turns)
        check_skip(check, policy, held, last, skips[i]);
      if (!last && entry->second) {
        add(check, anomaly::key_resurrected, p, held, log.final_read(),
            say("is back, although the later tombstone of key {} is gone", held.key));
      }
    } else if (!last) {
      if (age <= policy.min_compaction_lag)
        add(check, anomaly::compacted_early, p, held, log.final_read(),
            "is gone before the compaction lag has passed");
    } else if (!held.tombstone) {
      add(check, anomaly::key_lost, p, held, log.final_read(),
          say("is gone, though it is the last of key {}", held.key));
    } else {
      entry->second = true;
      if (age <= policy.delete_retention)
        add(check, anomaly::tombstone_lost, p, held, log.final_read(),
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
