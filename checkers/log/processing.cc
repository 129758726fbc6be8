// Checks exactly-once processing: no record is read by two committed transactions of a group, and
// no record is left out.
//
// A transaction that polls on behalf of a group either processes the polled records and commits
// them as processed, or does neither. An indefinite transaction may have done either, unless later
// reads reveal its outcome. A record can count as left out only if it is between the group's first
// polled record and its last committed record. An operator may move the group's offset over a
// record in either direction.
#include <algorithm>
#include <map>
#include <tuple>

#include "checkers/log/expiry.h"
#include "checkers/log/log_rules.h"
#include "checkers/log/operator_resets.h"

namespace faultline::checkers {

namespace {

class Processing {
 public:
  Processing(const LogCheck& check, std::uint32_t group)
      : check_(check), history_(check.history), group_(group), by_(check.model.values.size()) {}

  void run() {
    std::vector<Reach> reach(history_.partitions.size());
    for (std::uint32_t i = 0; i < history_.operations.size(); ++i) {
      const LogOperation& operation = history_.operations[i];
      note_missing_offsets(operation);
      if (operation.kind != OperationKind::txn || operation.outcome == Outcome::fail) continue;
      if (history_.details_of(operation).group == group_ && !was_passed_over(i))
        add(i, operation, reach);
    }

    for (const By& by : by_) {
      if (by.twice != no_row) report_twice(by);
    }
    for (std::uint32_t p = 0; p < reach.size(); ++p) {
      for (std::uint32_t at = reach[p].first; at < reach[p].end; ++at)
        check_left_out(p, at, reach[p]);
    }
  }

 private:
  struct By {
    std::uint32_t once = no_row;   // The first committed transaction that processed this value.
    std::uint32_t twice = no_row;  // A second committed transaction that processed this value.
    bool perhaps = false;          // Whether an indefinite transaction polled this value.
  };
  struct Reach {
    std::uint32_t first = no_row;  // The lowest index that the group polled.
    // The index after the highest index that the group has committed as processed.
    std::uint32_t end = 0;
    std::uint32_t last_operation = no_row;
  };

  void note_missing_offsets(const LogOperation& fetch) {
    if (fetch.kind != OperationKind::offset_fetch || fetch.outcome != Outcome::ok ||
        history_.details_of(fetch).group != group_)
      return;
    for (const LogRecord& record : history_.records_of(fetch)) {
      if (record.offset == no_offset) found_nothing_[record.partition].push_back(&fetch);
    }
  }

  // Returns whether the group began the partition anew between the two transactions, because its
  // offset had expired.
  bool follows_expiry(const By& by, PartitionIndex partition) {
    const LogOperation& once = history_.operations[by.once];
    return std::ranges::any_of(found_nothing_[partition], [&](const LogOperation* fetch) {
      return once.invoke_index < fetch->invoke_index &&
             fetch->completion_index < history_.operations[by.twice].invoke_index &&
             expiry_.is_possible(group_, partition, once.invoked, fetch->completed);
    });
  }

  // Returns whether the transaction evidently aborted: none of its records was ever read, and a
  // final read_committed read went past one of them.
  bool was_passed_over(std::uint32_t index) const {
    if (check_.model.committed[index]) return false;
    return std::ranges::any_of(
        history_.sent_by(history_.operations[index]), [this](const LogRecord& record) {
          const std::uint32_t read =
              check_.model.overview.partitions[record.partition.value()].final_read;
          if (read == no_row || record.offset < check_.required_from[record.partition.value()])
            return false;
          return history_.operations[read].read_committed &&
                 record.offset < history_.operations[read].end_offset;
        });
  }

  void add(std::uint32_t index, const LogOperation& operation, std::vector<Reach>& reach) {
    const RecordRange polled = history_.polled_range(operation);
    for (std::uint32_t r = polled.begin; r < polled.end; ++r) {
      By& by = by_[check_.model.value_rows[r]];
      const std::uint32_t at = check_.model.index_of(r);
      Reach& partition = reach[history_.records[r].partition.value()];
      if (at != no_row) partition.first = std::min(partition.first, at);
      if (!check_.model.committed[index]) {
        by.perhaps = true;
        continue;
      }

      if (by.once == no_row ||
          (by.twice == no_row &&
           by_operator_.rewinds(history_.records[r], history_.operations[by.once], operation))) {
        by.once = index;
      } else if (by.once != index && by.twice == no_row) {
        by.twice = index;
      }
      if (at != no_row && at + 1 > partition.end) partition = {partition.first, at + 1, index};
    }
  }

  void report_twice(const By& by) {
    const LogModel::Value& value = check_.model.values[static_cast<std::size_t>(&by - by_.data())];
    // If the log holds several copies of the value, each copy must be processed.
    if (value.first_index != value.last_index) return;
    const bool has_expired = follows_expiry(by, PartitionIndex(value.partition));
    check_.found.add(has_expired ? anomaly::redelivered : anomaly::processed_twice, [&] {
      return Finding{
          .subject = history_.subject(value.partition),
          .witness = {by.once, by.twice},
          .sentence =
              say("value {} of {} was processed for group {} by {} and again by "
                  "{}, and both were committed{}",
                  part::Value{value.value}, history_.partitions[value.partition],
                  history_.groups[group_], part::Operation{by.once}, part::Operation{by.twice},
                  has_expired ? "; the group's offset had expired in between" : ""),
          .also_about = {{"group", history_.groups[group_]}}};
    });
  }

  void check_left_out(std::uint32_t partition, std::uint32_t index, const Reach& reach) {
    const LogModel::Offset& offset = check_.model.at_index(partition, index);
    const LogModel::Value& value = check_.model.values[offset.value_row];
    const By& by = by_[offset.value_row];
    if (by.once != no_row || by.perhaps || value.first_index != index ||
        offset.offset < check_.required_from[partition])
      return;
    if (value.writer == no_row || !check_.model.committed[value.writer]) return;
    // What a member has skipped by its own choice is `lost-by-group`.
    const auto skips_it = [&](const ExplainedReset& reset) {
      return reset.skips(PartitionIndex(partition), offset.offset) &&
             reset.group == history_.groups[group_];
    };
    if (std::ranges::any_of(resets_, skips_it) ||
        by_operator_.skips(PartitionIndex(partition), offset.offset))
      return;

    check_.found.add(anomaly::never_processed, [&] {
      return Finding{.subject = history_.subject(partition),
                     .witness = {value.writer, reach.last_operation},
                     .sentence = say("no transaction of group {} processed value {} at offset {} "
                                     "of {}, although {} processed later records",
                                     history_.groups[group_], part::Value{value.value},
                                     part::Offset{offset.offset}, history_.partitions[partition],
                                     part::Operation{reach.last_operation}),
                     .also_about = {{"group", history_.groups[group_]}}};
    });
  }

  const LogCheck& check_;
  const LogHistory& history_;
  const std::uint32_t group_;
  const OffsetExpiry expiry_{check_};
  const std::vector<ExplainedReset> resets_ = explained_resets(check_);
  const OperatorResets by_operator_{check_, history_.groups[group_]};
  std::map<PartitionIndex, std::vector<const LogOperation*>> found_nothing_;  // The fetches.
  std::vector<By> by_;  // The transactions that processed each value row.
};

}  // namespace

void find_processing_errors(const LogCheck& check) {
  for (const std::string& name : check.promises.exactly_once_groups) {
    const auto& groups = check.history.groups;
    const auto found = std::find(groups.begin() + 1, groups.end(), name);
    if (found != groups.end())
      Processing(check, static_cast<std::uint32_t>(found - groups.begin())).run();
  }
}

}  // namespace faultline::checkers
