// Checks at-least-once and at-most-once delivery for groups without transactions (Kafka
// documentation, Message Delivery Semantics).
//
// A group has lost a record if the final read finds the record below the group's last committed
// offset, but no poll of the group returned it. This happens when a member commits first and dies
// before finishing its work, or when a member jumps to the end of the log. A record is redelivered
// if two polls of the group returned it at the same offset.
#include <algorithm>
#include <vector>

#include "checkers/log/log_rules.h"

namespace faultline::checkers {

namespace {

class Deliveries {
 public:
  Deliveries(const LogCheck& check, const std::string& group)
      : check_(check),
        history_(check.history),
        group_(group),
        first_(check.model.values.size()),
        commits_(history_.partitions.size()) {}

  void run(bool at_most_once) {
    for (std::uint32_t i = 0; i < history_.operations.size(); ++i) {
      const LogOperation& operation = history_.operations[i];
      if (operation.outcome != Outcome::ok ||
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
          report_redelivered(history_.records[r], first.operation, i);
        }
      }
    }
  }

  /// Reports and counts the records that the group committed past but never polled. Requires: run()
  /// has been called.
  Loss count_lost() const {
    Loss loss;
    for (std::uint32_t p = 0; p < commits_.size(); ++p) {
      const std::uint32_t read = check_.model.overview.partitions[p].final_read;
      if (read == no_row || commits_[p].empty()) continue;
      for (auto [r, end] = history_.polled_range(history_.operations[read]); r < end; ++r) {
        const LogRecord& record = history_.records[r];
        if (record.partition.value() != p || record.offset >= commits_[p].back().offset) continue;
        ++loss.records;
        if (first_[check_.model.value_rows[r]].operation != no_row) continue;
        ++loss.lost;
        report_lost(record, check_.model.values[check_.model.value_rows[r]].writer);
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

  void report_lost(const LogRecord& record, std::uint32_t writer) const {
    check_.found.add(anomaly::lost_by_group, [&] {
      const auto passes_it = [&](const Sight& one) { return one.offset > record.offset; };
      const Sight& commit = *std::ranges::find_if(commits_[record.partition.value()], passes_it);
      return Finding{
          .subject = history_.subject(record.partition.value()),
          .witness = {writer == no_row ? commit.operation : writer, commit.operation},
          .sentence = say("group {} never processed value {} at offset {} of {}, and {} has "
                          "committed offset {}",
                          group_, part::Value{record.value}, part::Offset{record.offset},
                          history_.partitions[record.partition.value()],
                          part::Operation{commit.operation}, part::Offset{commit.offset}),
          .also_about = {{"group", group_}}};
    });
  }

  const LogCheck& check_;
  const LogHistory& history_;
  const std::string& group_;
  std::vector<Sight> first_;                 // The group's first poll that returned each value.
  std::vector<std::vector<Sight>> commits_;  // The group's commits for each partition, in order.
};

}  // namespace

Loss check_deliveries(const LogCheck& check) {
  Loss loss;
  for (const std::string& group : check.history.groups) {
    const bool at_least_once = std::ranges::count(check.promises.at_least_once_groups, group) > 0;
    const bool at_most_once = std::ranges::count(check.promises.at_most_once_groups, group) > 0;
    if (!at_least_once && !at_most_once) continue;
    Deliveries deliveries(check, group);
    deliveries.run(at_most_once);
    if (at_least_once) loss += deliveries.count_lost();
  }
  return loss;
}

}  // namespace faultline::checkers
