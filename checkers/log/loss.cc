// Counts how many successfully sent records are gone. That count is the impact of a history
// (checkers/impact.h).
//
// A record is gone if a rule has marked it as lost, or if the last read to the end of its partition
// had to return it and did not, or if other records have taken its place. The rules check only what
// was promised, so this file also reports the loss of records sent with acks=1 or acks=0. That
// retention, DeleteRecords or compaction may have removed a record is never counted as a loss.
// Definitions: docs/reference/history-format.md.
#include <algorithm>
#include <map>

#include "checkers/log/final_polls.h"
#include "checkers/log/log_rules.h"
#include "checkers/log/replacements.h"

namespace faultline::checkers {

namespace {

Loss& loss_with_acks(Impact& impact, Acks acks) {
  if (acks == Acks::all) return impact.acks_all;
  return acks == Acks::leader ? impact.acks_1 : impact.acks_0;
}

class LossCount {
 public:
  explicit LossCount(const LogCheck& check)
      : check_(check),
        history_(check.history),
        model_(check.model),
        required_from_(offsets_required_by_read(check.history, check.promises)),
        replacements_(check.history, check.model),
        endings_(check.history.partitions.size()),
        returned_(check.model.values.size(), false) {
    for (const RetentionPolicy& policy : check.promises.retention) {
      if (policy.compact) endings_[policy.partition.value()].compacted = true;
    }
    if (check.promises.final_polls_are_whole) final_polls_ = find_final_polls(history_);
    find_passes();
    follow_passes();
  }

  Impact run() const {
    Impact impact;
    for (const LogOperation& send : history_.operations) {
      if (send.told() != Outcome::ok) continue;
      Loss& loss = loss_with_acks(impact, send.acks);
      for (auto [r, end] = history_.sent_range(send); r < end; ++r) {
        const std::uint64_t before = loss.lost;
        count(send, r, loss);
        if (loss.lost > before && check_.lost_records != nullptr)
          check_.lost_records->push_back(
              {static_cast<std::uint32_t>(&send - history_.operations.data()), r});
      }
    }
    return impact;
  }

 private:
  // The facts about the end of a partition. The last *pass* consists of the final reader's
  // operations since it last moved to offset 0.
  struct Ending {
    bool compacted = false;
    std::uint32_t pass_from = 0;  // The first operation of the pass.
    bool unsure = false;          // Whether any poll of the pass has an unknown result.
    // The invocation event of the latest send whose records appeared in the pass.
    std::uint32_t latest_send = 0;
    // The first event at which the log was known to extend past the offsets that may be deleted.
    std::uint32_t pending_since = no_event;
  };

  std::uint32_t final_read_of(std::uint32_t partition) const {
    return model_.overview.partitions[partition].final_read;
  }

  bool is_of_final_reader(std::uint32_t index, std::uint32_t partition) const {
    const std::uint32_t read = final_read_of(partition);
    return read != no_row && index <= read &&
           history_.operations[index].process == history_.operations[read].process;
  }

  void find_passes() {
    for (std::uint32_t i = 0; i < history_.operations.size(); ++i) {
      const LogOperation& operation = history_.operations[i];
      const bool ok = operation.outcome == Outcome::ok;
      if (!history_.sent_by(operation).empty()) last_send_ = operation.invoke_index;
      if (!ok && (operation.kind == OperationKind::poll || operation.kind == OperationKind::txn))
        unanswered_[operation.process].push_back(i);

      const bool positions =
          operation.kind == OperationKind::assign || operation.kind == OperationKind::seek;
      if (!ok || !(positions || has_values(operation.kind))) continue;
      for (const LogRecord& record : history_.records_of(operation)) {
        const std::uint32_t p = record.partition.value();
        if (positions && record.offset == 0 && is_of_final_reader(i, p)) endings_[p].pass_from = i;
        if (!positions && record.offset >= required_from_[p])
          endings_[p].pending_since =
              std::min(endings_[p].pending_since, operation.completion_index);
      }
    }
  }

  void follow_passes() {
    for (std::uint32_t p = 0; p < endings_.size(); ++p) {
      if (final_read_of(p) == no_row) continue;
      const std::vector<std::uint32_t>& polls =
          unanswered_[history_.operations[final_read_of(p)].process];
      const auto first = std::ranges::lower_bound(polls, endings_[p].pass_from);
      endings_[p].unsure = first != polls.end() && *first < final_read_of(p);
    }

    for (std::uint32_t i = 0; i < history_.operations.size(); ++i) {
      for (auto [r, end] = history_.polled_range(history_.operations[i]); r < end; ++r) {
        const std::uint32_t p = history_.records[r].partition.value();
        if (i < endings_[p].pass_from || !is_of_final_reader(i, p)) continue;
        returned_[model_.value_rows[r]] = true;
        const std::uint32_t writer = model_.values[model_.value_rows[r]].writer;
        if (writer == no_row) continue;
        endings_[p].latest_send =
            std::max(endings_[p].latest_send, history_.operations[writer].invoke_index);
      }
    }
  }

  void count(const LogOperation& send, std::uint32_t record, Loss& loss) const {
    check_.step();
    ++loss.records;
    const std::uint32_t row = model_.value_rows[record];
    const LogModel::Value& value = model_.values[row];
    if (!send.unpromised_ok && (*check_.lost)[row]) {
      ++loss.lost;
      return;
    }

    if (returned_[row]) return;
    const bool is_compacted = endings_[value.partition].compacted;
    std::uint32_t witness = is_compacted ? no_row : missed_by(send, record);
    if (witness == no_row && !is_compacted && send.unpromised_ok) witness = replaced_by(record);
    if (witness != no_row) {
      ++loss.lost;
      if (send.unpromised_ok) report(send, record, witness);
    } else if (replacements_.has_replaced(send, record)) {
      ++loss.lost;  // The finding is inconsistent-offsets.
    } else if (value.first_ok_read == no_row && !is_compacted) {
      ++loss.unknown;
    }
  }

  // For a record that is missing from the last pass, returns the final read that should have
  // returned the record, or no_row if there is none.
  std::uint32_t missed_by(const LogOperation& send, std::uint32_t record) const {
    const LogModel::Value& value = model_.values[model_.value_rows[record]];
    const Ending& ending = endings_[value.partition];
    const std::int64_t offset = value.last_index == no_row
                                    ? history_.records[record].offset
                                    : model_.at_index(value.partition, value.last_index).offset;

    const std::int64_t required_from = required_from_[value.partition];
    const bool required =
        required_from == 0 ||
        (offset == no_offset ? send.invoke_index > ending.pending_since : offset >= required_from);

    const bool was_read = value.first_ok_read != no_row;
    std::uint32_t index = final_read_of(value.partition);
    if (index == no_row && !was_read && check_.promises.final_polls_are_whole)
      index = final_polls_.last_of_partition[value.partition];
    if (!required || index == no_row) return no_row;
    if (was_read && ending.unsure) return no_row;

    const LogOperation& read = history_.operations[index];
    if (read.invoke_index < send.completion_index) return no_row;

    // A record may still be waiting past the end of a read. It may be blocked by an open
    // transaction, or be waiting for the followers while producers are active.
    const bool may_wait =
        read.read_committed || (send.unpromised_ok && last_send_ > read.invoke_index);
    const bool passed = (offset != no_offset && offset < read.end_offset) ||
                        ending.latest_send > send.completion_index;
    return passed || !may_wait ? index : no_row;
  }

  // Returns the operation that shows a different value at the offset of a record that was never
  // read, or no_row if there is none.
  std::uint32_t replaced_by(std::uint32_t record) const {
    const LogModel::Value& value = model_.values[model_.value_rows[record]];
    if (value.first_ok_read != no_row || value.offset_row != no_row) return no_row;
    const std::int64_t offset = history_.records[record].offset;
    const auto rows =
        std::span(model_.by_index)
            .subspan(model_.partition_base[value.partition], model_.index_count(value.partition));
    const auto row = std::ranges::partition_point(
        rows, [&](std::uint32_t at) { return model_.offsets[at].offset < offset; });
    return row != rows.end() && model_.offsets[*row].offset == offset
               ? model_.offsets[*row].operation
               : no_row;
  }

  void report(const LogOperation& send, std::uint32_t record, std::uint32_t witness) const {
    const bool acknowledged = send.acks == Acks::leader;
    check_.found.add(acknowledged ? anomaly::lost_acks_1 : anomaly::lost_acks_0, [&] {
      const LogModel::Value& value = model_.values[model_.value_rows[record]];
      const std::int64_t offset = history_.records[record].offset;
      const Sentence position =
          offset == no_offset ? "" : say(" at offset {}", part::Offset{offset});
      const Sentence proof =
          history_.operations[witness].final_read
              ? say("the final read, {}, did not return it", part::Operation{witness})
              : say("{} shows another value at that offset", part::Operation{witness});
      return Finding{
          .subject = history_.subject(value.partition),
          .witness = {value.writer, witness},
          .sentence = say("value {} of {}, {}{} by {} at {}, is gone: {}", part::Value{value.value},
                          history_.partitions[value.partition],
                          acknowledged ? "acknowledged with acks=1" : "sent with acks=0", position,
                          part::Operation{value.writer}, part::Instant{send.completed}, proof)};
    });
  }

  const LogCheck& check_;
  const LogHistory& history_;
  const LogModel& model_;
  const std::vector<std::int64_t> required_from_;  // For each partition, at its last final read.
  const Replacements replacements_;
  std::vector<Ending> endings_;  // The ending of each partition.
  // For each value, whether the last pass over its partition returned it.
  std::vector<bool> returned_;
  // Each process's polls that are not ok, in ascending order.
  std::map<std::int32_t, std::vector<std::uint32_t>> unanswered_;
  FinalPolls final_polls_;       // The final polls that have no end offset.
  std::uint32_t last_send_ = 0;  // The event at which the last send began.
};

}  // namespace

Impact count_impact(const LogCheck& check) { return LossCount(check).run(); }

}  // namespace faultline::checkers
