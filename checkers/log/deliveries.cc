// Checks at-least-once and at-most-once delivery for groups without transactions (Kafka
// documentation, Message Delivery Semantics).
//
// A group has lost a record if the final read finds the record below the group's last committed
// offset, but no poll of the group returned it. This happens when a member commits first and dies
// before finishing its work, or when a member jumps to the end of the log. It has also lost a
// record that was deleted before a poll returned it: retention excuses the log, but not the group.
// A record is redelivered if two polls of the group returned it at the same offset. Neither holds
// of a record over which an operator has moved the group's offset.
#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "checkers/log/expiry.h"
#include "checkers/log/log_rules.h"
#include "checkers/log/operator_resets.h"

namespace faultline::checkers {

namespace {

class Deliveries {
 public:
  Deliveries(const LogCheck& check, const std::string& group,
             const std::vector<ExplainedReset>& resets)
      : check_(check),
        history_(check.history),
        group_(group),
        first_(check.model.values.size()),
        commits_(history_.partitions.size()) {
    for (const ExplainedReset& reset : resets) {
      if (reset.group == group) resets_.push_back(&reset);
    }
  }

  void run(bool at_most_once) {
    for (std::uint32_t i = 0; i < history_.operations.size(); ++i) {
      const LogOperation& operation = history_.operations[i];
      const bool may_have_committed =
          operation.kind == OperationKind::txn && operation.outcome == Outcome::indefinite;
      if ((operation.outcome != Outcome::ok && !may_have_committed) ||
          history_.groups[history_.details_of(operation).group] != group_)
        continue;
      if (operation.kind == OperationKind::commit) {
        for (const LogRecord& record : history_.records_of(operation))
          commits_[record.partition.value()].push_back({i, record.offset});
      }

      for (auto [r, end] = history_.polled_range(operation); r < end; ++r) {
        Sight& first = first_[check_.model.value_rows[r]];
        if (first.operation == no_row) {
          first = {i, history_.records[r].offset};
        } else if (at_most_once && first.offset == history_.records[r].offset) {
          if (by_operator_.rewinds(history_.records[r], history_.operations[first.operation],
                                   operation))
            first.operation = i;
          else
            report_redelivered(history_.records[r], first.operation, i);
        }
      }
    }
  }

  /// Reports and counts the records of the final reads that the group committed past but never
  /// polled. With `only_resets`, a record counts as lost only if a member has jumped over it.
  /// Requires: run() has been called.
  Loss count_skipped(bool only_resets) const {
    Loss loss;
    if (only_resets && resets_.empty()) return loss;
    for (std::uint32_t p = 0; p < commits_.size(); ++p) {
      const std::uint32_t read = check_.model.overview.partitions[p].final_read;
      if (read == no_row) continue;
      for (auto [r, end] = history_.polled_range(history_.operations[read]); r < end; ++r) {
        const LogRecord& record = history_.records[r];
        if (record.partition.value() != p || record.offset < deleted_below(p)) continue;
        if (only_resets && reset_over(record) == nullptr) {
          ++loss.records;
        } else {
          count(record, check_.model.value_rows[r], "", loss);
        }
      }
    }
    return loss;
  }

  /// Like count_skipped(), for the records that the log was allowed to delete.
  Loss count_deleted() const {
    Loss loss;
    const LogModel& model = check_.model;
    // An offset that was used again shows that the log lost the record, and not the group.
    std::set<const LogModel::Offset*> reused;
    for (const LogModel::Conflict& conflict : model.conflicts) {
      const LogModel::Offset& at = model.offsets[conflict.offset_row];
      if (at.value_row != conflict.value_row) reused.insert(&at);
    }

    for (std::uint32_t p = 0; p < commits_.size(); ++p) {
      const std::set<std::uint32_t> superseded = compactable_values(p);
      for (std::uint32_t index = 0; index < model.index_count(p); ++index) {
        const LogModel::Offset& at = model.at_index(p, index);
        if (at.offset >= deleted_below(p)) break;
        const LogModel::Value& value = model.values[at.value_row];
        if (value.writer == no_row || value.last_index != index || reused.contains(&at) ||
            (*check_.lost)[at.value_row] || superseded.contains(at.value_row))
          continue;
        count({PartitionIndex(p), at.offset, value.value}, at.value_row, ", which was deleted",
              loss);
      }
    }
    return loss;
  }

 private:
  // An operation and the offset that it reported.
  struct Sight {
    std::uint32_t operation = no_row;
    std::int64_t offset = no_offset;
  };

  const ExplainedReset* reset_over(const LogRecord& record) const {
    const auto found = std::ranges::find_if(resets_, [&](const ExplainedReset* reset) {
      return reset->skips(record.partition, record.offset);
    });
    return found == resets_.end() ? nullptr : *found;
  }

  Sentence reset_text(const LogRecord& record) const {
    const ExplainedReset* const reset = reset_over(record);
    if (reset == nullptr) return {};
    const char* reason = "the group had no offset";
    if (reset->from != no_offset) reason = "its position had been deleted";
    if (reset->has_expired) reason = "the group's offset had expired";
    return say("; {} had reset to the end, because {}", part::Process{reset->process}, reason);
  }

  const RetentionPolicy* compaction_of(std::uint32_t partition) const {
    for (const RetentionPolicy& policy : check_.promises.retention) {
      if (policy.compact && policy.partition.value() == partition) return &policy;
    }
    return nullptr;
  }

  std::int64_t deleted_below(std::uint32_t partition) const {
    const RetentionPolicy* compacted = compaction_of(partition);
    return compacted != nullptr ? compacted->log_start : check_.required_from[partition];
  }

  // Returns the rows of the values that compaction may remove, which a group is not meant to get:
  // tombstones, and each record whose key has another send that may lie after it.
  std::set<std::uint32_t> compactable_values(std::uint32_t partition) const {
    std::set<std::uint32_t> rows;
    if (compaction_of(partition) == nullptr) return rows;
    std::map<std::int64_t, std::vector<std::pair<std::uint32_t, const LogOperation*>>> of_key;
    for (const LogOperation& send : history_.operations) {
      for (auto [r, end] = history_.sent_range(send); r < end; ++r) {
        if (history_.records[r].partition.value() != partition) continue;
        const std::uint32_t row = check_.model.value_rows[r];
        if (history_.attributes.empty() || history_.attributes[r].tombstone) rows.insert(row);
        if (!history_.attributes.empty() && send.outcome != Outcome::fail)
          of_key[history_.attributes[r].key].emplace_back(row, &send);
      }
    }

    for (const auto& [key, sends] : of_key) {
      for (const auto& one : sends) {
        const auto may_follow = [&](const auto& other) {
          if (other.second == one.second) return &other > &one;
          return other.second->outcome == Outcome::indefinite ||
                 other.second->completion_index > one.second->invoke_index;
        };
        if (std::any_of(sends.rbegin(), sends.rend(), may_follow)) rows.insert(one.first);
      }
    }
    return rows;
  }

  void count(const LogRecord& record, std::uint32_t row, std::string_view fate, Loss& loss) const {
    const std::vector<Sight>& commits = commits_[record.partition.value()];
    if (commits.empty() || record.offset >= commits.back().offset) return;
    if (first_[row].operation == no_row && by_operator_.skips(record.partition, record.offset))
      return;
    ++loss.records;
    if (first_[row].operation != no_row) return;
    ++loss.lost;
    report_lost(record, check_.model.values[row].writer, fate);
  }

  void report_redelivered(const LogRecord& record, std::uint32_t first, std::uint32_t again) const {
    check_.found.add(anomaly::redelivered, [&] {
      return Finding{
          .subject = history_.subject(record.partition.value()),
          .witness = {first, again},
          .sentence = say("group {} was given value {} at offset {} of {} by {}, and again by {}",
                          group_, part::Value{record.value}, part::Offset{record.offset},
                          history_.partitions[record.partition.value()], part::Operation{first},
                          part::Operation{again}),
          .also_about = {{"group", group_}}};
    });
  }

  void report_lost(const LogRecord& record, std::uint32_t writer, std::string_view fate) const {
    check_.found.add(anomaly::lost_by_group, [&] {
      const auto passes_it = [&](const Sight& one) { return one.offset > record.offset; };
      const Sight& commit = *std::ranges::find_if(commits_[record.partition.value()], passes_it);
      return Finding{
          .subject = history_.subject(record.partition.value()),
          .witness = {writer == no_row ? commit.operation : writer, commit.operation},
          .sentence = say("group {} never processed value {} at offset {} of {}{}, and {} has "
                          "committed offset {}{}",
                          group_, part::Value{record.value}, part::Offset{record.offset},
                          history_.partitions[record.partition.value()], fate,
                          part::Operation{commit.operation}, part::Offset{commit.offset},
                          reset_text(record)),
          .also_about = {{"group", group_}}};
    });
  }

  const LogCheck& check_;
  const LogHistory& history_;
  const std::string& group_;
  const OperatorResets by_operator_{check_, group_};
  std::vector<const ExplainedReset*> resets_;
  std::vector<Sight> first_;                 // The group's first poll that returned each value.
  std::vector<std::vector<Sight>> commits_;  // The group's commits for each partition, in order.
};

}  // namespace

Loss check_deliveries(const LogCheck& check) {
  const std::vector<ExplainedReset> resets = explained_resets(check);
  Loss loss;
  for (const std::string& group : check.history.groups) {
    const bool at_least_once = std::ranges::count(check.promises.at_least_once_groups, group) > 0;
    const bool at_most_once = std::ranges::count(check.promises.at_most_once_groups, group) > 0;
    const bool exactly_once = std::ranges::count(check.promises.exactly_once_groups, group) > 0;
    if (!at_least_once && !at_most_once && !exactly_once) continue;
    Deliveries deliveries(check, group, resets);
    deliveries.run(at_most_once);
    if (!at_least_once && !exactly_once) continue;
    // Any other record that a pipeline has left in the log is `never-processed`.
    loss += deliveries.count_skipped(/*only_resets=*/!at_least_once);
    loss += deliveries.count_deleted();
  }
  return loss;
}

}  // namespace faultline::checkers
