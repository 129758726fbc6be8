// Checks the contents of the log and what clients received, for lost, duplicated, never-sent and
// aborted records.
#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <string_view>

#include "checkers/log/expiry.h"
#include "checkers/log/final_polls.h"
#include "checkers/log/log_rules.h"

namespace faultline::checkers {

namespace {

class Contents {
 public:
  explicit Contents(const LogCheck& check)
      : check_(check),
        history_(check.history),
        promises_(check.promises),
        model_(check.model),
        required_from_(check.required_from),
        required_by_read_(offsets_required_by_read(history_, promises_)),
        found_(check.found),
        excused_until_(last_excess(history_, promises_.claims)) {}

  /// Runs all checks, and returns the partitions that could not be fully checked. These have
  /// acknowledged records, but no final read with an end offset.
  std::vector<std::string> run() {
    find_lost_writes();
    find_inconsistent_offsets();
    find_duplicates();
    find_bad_reads();
    find_precommitted_reads();
    return std::move(unchecked_);
  }

  /// Returns the partitions with acknowledged but unread records that no final poll covered. Call
  /// run() first.
  const std::set<std::string>& left_out() const { return left_out_; }

 private:
  const std::string& name_of(std::uint32_t partition) const {
    return history_.partitions[partition];
  }

  // Returns a text such as "value 17 of t-0, acknowledged at offset 5 by op 34 at 1.203000 s".
  Sentence origin(const LogModel::Value& value) const {
    const LogOperation& writer = history_.operations[value.writer];
    const Sentence position =
        value.offset_row == no_row
            ? ""
            : say(" at offset {}", part::Offset{model_.offsets[value.offset_row].offset});
    if (writer.outcome == Outcome::ok) {
      return say("value {} of {}, acknowledged{} by {} at {}", part::Value{value.value},
                 name_of(value.partition), position, part::Operation{value.writer},
                 part::Instant{writer.completed});
    }
    return say("value {} of {}, sent by {} at {} and known to be{}", part::Value{value.value},
               name_of(value.partition), part::Operation{value.writer},
               part::Instant{writer.invoked}, position);
  }

  // Returns, for each partition, the row of the last value in log order that a successful poll
  // returned. A duplicated value counts at its first index.
  std::vector<std::uint32_t> highest_reads() const {
    std::vector<std::uint32_t> highest(history_.partitions.size(), no_row);
    const auto consider = [&](std::uint32_t row) {
      const LogModel::Value& value = model_.values[row];
      if (value.first_ok_read == no_row || value.first_index == no_row) return;
      std::uint32_t& best = highest[value.partition];
      if (best == no_row || model_.values[best].first_index < value.first_index) best = row;
    };
    // Search backwards, because the result is usually the partition's last value.
    for (std::uint32_t p = 0; p < highest.size(); ++p) {
      for (std::uint32_t at = model_.index_count(p); at-- > 0 && highest[p] == no_row;) {
        const std::uint32_t row = model_.at_index(p, at).value_row;
        if (model_.values[row].first_index == at) consider(row);
      }
    }
    for (const LogModel::Conflict& conflict : model_.conflicts) consider(conflict.value_row);
    return highest;
  }

  // Reports lost-write or unseen for the sent values that no ok poll returned. A value is never
  // reported as both.
  void find_lost_writes() {
    const std::vector<std::uint32_t> highest = highest_reads();
    const FinalPolls final_polls =
        promises_.final_polls_are_whole ? find_final_polls(history_) : FinalPolls();
    const std::vector<bool> returned_last = returned_to_final_readers();
    const std::vector<std::uint32_t> latest_sends = latest_sends_among(returned_last);
    const std::set<std::int32_t> unsure = processes_with_unanswered_polls();

    for (const LogModel::Value& value : model_.values) {
      if (value.writer == no_row || !model_.committed[value.writer] || no_longer_required(value))
        continue;
      const LogOperation& writer = history_.operations[value.writer];
      const std::uint32_t bound = highest[value.partition];
      const std::uint32_t last = model_.overview.partitions[value.partition].final_read;

      // An open transaction cannot explain a missing value if the final reader received a value
      // that was sent later.
      const bool is_overtaken = latest_sends[value.partition] > writer.completion_index;
      if (value.first_ok_read != no_row) {
        if (last == no_row) continue;
        const bool seen = returned_last[static_cast<std::size_t>(&value - model_.values.data())] ||
                          unsure.contains(history_.operations[last].process);
        if (is_gone(value, last, seen, is_overtaken)) report_gone(value, last);
        continue;
      }

      if (value.last_index != no_row && bound != no_row &&
          value.last_index <= model_.values[bound].first_index) {
        report_lost(value, model_.values[bound]);
      } else if (writer.outcome == Outcome::ok && last != no_row) {
        const bool precedes_read = writer.completion_index < history_.operations[last].invoke_index;
        if (precedes_read && (is_overtaken || should_have_seen(last, value)))
          report_unseen(value, last);
      } else if (writer.outcome == Outcome::ok) {
        check_without_end(value, final_polls);
      }
    }

    for (std::uint32_t p = 0; p < history_.partitions.size(); ++p) {
      const HistoryOverview::Partition& partition = model_.overview.partitions[p];
      if (partition.acknowledged && partition.final_read == no_row)
        unchecked_.push_back(name_of(p));
    }
  }

  // Checks an acknowledged but unread value in a partition whose final reads report no end offset.
  void check_without_end(const LogModel::Value& value, const FinalPolls& polls) {
    const auto follows = [&](std::uint32_t poll) {
      return poll != no_row && history_.operations[value.writer].completion_index <
                                   history_.operations[poll].invoke_index;
    };
    if (!follows(polls.last)) return;
    const std::uint32_t poll = polls.last_of_partition[value.partition];
    if (follows(poll)) {
      report_unseen(value, poll);
    } else if (!found_.is_tolerated(anomaly::unseen)) {
      left_out_.insert(name_of(value.partition));
    }
  }

  // Returns the end of the last period in which a fault affected more targets than the system
  // claims to tolerate.
  static std::optional<Time> last_excess(const LogHistory& history,
                                         const std::vector<FaultClaim>& claims) {
    std::optional<Time> last;
    for (const FaultClaim& claim : claims) {
      for (const FaultInterval& at : history.faults) {
        if (at.name != claim.fault) continue;
        // The targets that are affected when this fault begins.
        std::set<std::string_view> targets;
        Time until = Time::max();
        for (const FaultInterval& other : history.faults) {
          if (other.name != claim.fault || other.begin > at.begin || other.end < at.begin) continue;
          targets.insert(other.target);
          until = std::min(until, other.end);
        }
        if (targets.size() > claim.targets_at_once) last = std::max(last.value_or(until), until);
      }
    }
    return last;
  }

  // Returns `name`, or lost_beyond_bound if the value was sent no later than the end of the last
  // excessive fault.
  std::string_view loss_name(const LogModel::Value& value, std::string_view name) const {
    const bool excused =
        excused_until_ && history_.operations[value.writer].invoked <= *excused_until_;
    return excused ? anomaly::lost_beyond_bound : name;
  }

  // Returns whether the value may have been legitimately deleted. Once a partition has deleted any
  // records, this includes all values with unknown offsets.
  bool no_longer_required(const LogModel::Value& value) const {
    const std::int64_t bound =
        (is_due_at_final_read(value) ? required_by_read_ : required_from_)[value.partition];
    return bound > 0 && (value.last_index == no_row ||
                         model_.at_index(value.partition, value.last_index).offset < bound);
  }

  bool is_due_at_final_read(const LogModel::Value& value) const {
    const LogOperation& writer = history_.operations[value.writer];
    const std::uint32_t read = model_.overview.partitions[value.partition].final_read;
    return read != no_row && writer.outcome == Outcome::ok &&
           writer.completion_index < history_.operations[read].invoke_index &&
           should_have_seen(read, value);
  }

  // Returns whether the final read `read` should have seen `value`. A read_committed read stops at
  // the first open transaction, so it need not see later records.
  bool should_have_seen(std::uint32_t read, const LogModel::Value& value) const {
    const LogOperation& final_read = history_.operations[read];
    return !final_read.read_committed ||
           (value.first_index != no_row && lowest_offset(value) < final_read.end_offset);
  }

  std::int64_t lowest_offset(const LogModel::Value& value) const {
    return model_.at_index(value.partition, value.first_index).offset;
  }

  static bool polls(const LogOperation& operation) {
    return operation.kind == OperationKind::poll || operation.kind == OperationKind::txn;
  }

  // A process whose poll has an unknown result may have received any value.
  std::set<std::int32_t> processes_with_unanswered_polls() const {
    std::set<std::int32_t> processes;
    for (const LogOperation& operation : history_.operations) {
      if (polls(operation) && operation.outcome != Outcome::ok) processes.insert(operation.process);
    }
    return processes;
  }

  // Returns, for each value, whether the final reader of its partition received it.
  std::vector<bool> returned_to_final_readers() const {
    std::vector<bool> seen(model_.values.size(), false);
    for (const LogOperation& operation : history_.operations) {
      if (!polls(operation) || operation.outcome != Outcome::ok) continue;
      const RecordRange polled = history_.polled_range(operation);
      for (std::uint32_t r = polled.begin; r < polled.end; ++r) {
        const std::uint32_t last =
            model_.overview.partitions[history_.records[r].partition.value()].final_read;
        if (last != no_row && history_.operations[last].process == operation.process)
          seen[model_.value_rows[r]] = true;
      }
    }
    return seen;
  }

  // Returns, for each partition, the invocation event of the last send of a `seen` value.
  std::vector<std::uint32_t> latest_sends_among(const std::vector<bool>& seen) const {
    std::vector<std::uint32_t> latest(history_.partitions.size(), 0);
    for (std::size_t row = 0; row < seen.size(); ++row) {
      const LogModel::Value& value = model_.values[row];
      if (!seen[row] || value.writer == no_row) continue;
      latest[value.partition] =
          std::max(latest[value.partition], history_.operations[value.writer].invoke_index);
    }
    return latest;
  }

  // Returns whether an acknowledged record was missing when the log was read to its end. Either the
  // record's offset was past the end, or the reader did not receive the record.
  bool is_gone(const LogModel::Value& value, std::uint32_t read, bool seen,
               bool is_overtaken) const {
    const LogOperation& writer = history_.operations[value.writer];
    const LogOperation& final_read = history_.operations[read];
    if (writer.outcome != Outcome::ok || writer.completion_index > final_read.invoke_index ||
        value.first_index == no_row)
      return false;
    const bool is_past_end = lowest_offset(value) >= final_read.end_offset;
    return final_read.read_committed ? !seen && (!is_past_end || is_overtaken)
                                     : !seen || is_past_end;
  }

  void report_gone(const LogModel::Value& value, std::uint32_t read) {
    check_.mark_lost(value);
    found_.add(loss_name(value, anomaly::lost_write), [&] {
      return Finding{.subject = history_.subject(value.partition),
                     .witness = {value.writer, value.first_ok_read, read},
                     .sentence = say("{}, and returned by {}, was gone when {} had read that "
                                     "partition to its end at offset {}",
                                     origin(value), part::Operation{value.first_ok_read},
                                     part::Operation{read},
                                     part::Offset{history_.operations[read].end_offset})};
    });
  }

  void report_lost(const LogModel::Value& value, const LogModel::Value& bound) {
    check_.mark_lost(value);
    found_.add(loss_name(value, anomaly::lost_write), [&] {
      return Finding{.subject = history_.subject(value.partition),
                     .witness = {value.writer, bound.first_ok_read},
                     .sentence = say("{}, was never returned by any read, although {} read on to "
                                     "offset {} of that partition",
                                     origin(value), part::Operation{bound.first_ok_read},
                                     part::Offset{model_.offsets[bound.offset_row].offset})};
    });
  }

  void report_unseen(const LogModel::Value& value, std::uint32_t last) {
    check_.mark_lost(value);
    found_.add(loss_name(value, anomaly::unseen), [&] {
      const std::int64_t end = history_.operations[last].end_offset;
      const Sentence where = end == no_offset
                                 ? "polled that partition and did not get it"
                                 : say("found the end of the log at offset {}", part::Offset{end});
      return Finding{.subject = history_.subject(value.partition),
                     .witness = {value.writer, last},
                     .sentence = say("{}, was never returned by any read; the final read, {}, {}",
                                     origin(value), part::Operation{last}, where)};
    });
  }

  void find_inconsistent_offsets() {
    const auto& conflicts = model_.conflicts;
    std::uint32_t reported = no_row;
    for (const LogModel::Conflict& conflict : conflicts) {
      const LogModel::Offset& offset = model_.offsets[conflict.offset_row];
      if (conflict.value_row == offset.value_row || conflict.offset_row == reported) continue;
      reported = conflict.offset_row;
      found_.add(anomaly::inconsistent_offsets, [&] {
        return Finding{
            .subject = history_.subject(offset.partition),
            .witness = {offset.operation, conflict.operation},
            .sentence =
                say("offset {} of {} holds value {} according to {} and value {} according to {}",
                    part::Offset{offset.offset}, name_of(offset.partition),
                    part::Value{model_.values[offset.value_row].value},
                    part::Operation{offset.operation},
                    part::Value{model_.values[conflict.value_row].value},
                    part::Operation{conflict.operation})};
      });
    }
  }

  bool must_not_repeat(const LogModel::Value& value) const {
    if (value.writer == no_row) return false;
    const auto& all = promises_.idempotent_processes;
    return std::find(all.begin(), all.end(), history_.operations[value.writer].process) !=
           all.end();
  }

  void find_duplicates() {
    const ProducerExpiry expiry(check_);
    std::vector<LogModel::Conflict> elsewhere;
    for (const LogModel::Conflict& conflict : model_.conflicts) {
      if (model_.values[conflict.value_row].offset_row != conflict.offset_row)
        elsewhere.push_back(conflict);
    }
    std::sort(elsewhere.begin(), elsewhere.end(),
              [](const LogModel::Conflict& a, const LogModel::Conflict& b) {
                return a.value_row != b.value_row ? a.value_row < b.value_row
                                                  : a.offset_row < b.offset_row;
              });

    std::uint32_t reported = no_row;
    for (const LogModel::Conflict& conflict : elsewhere) {
      if (conflict.value_row == reported) continue;
      reported = conflict.value_row;

      const LogModel::Value& value = model_.values[conflict.value_row];
      const LogModel::Offset& first = model_.offsets[value.offset_row];
      const auto describe_it = [&] {
        return Finding{
            .subject = history_.subject(value.partition),
            .witness = {first.operation, conflict.operation},
            .sentence = say(
                "value {} of {} is at offset {} according to {} and at offset {} according to {}",
                part::Value{value.value}, name_of(value.partition), part::Offset{first.offset},
                part::Operation{first.operation},
                part::Offset{model_.offsets[conflict.offset_row].offset},
                part::Operation{conflict.operation})};
      };

      const auto [lower, higher] = std::minmax(
          value.offset_row, conflict.offset_row,
          [&](auto a, auto b) { return model_.offsets[a].offset < model_.offsets[b].offset; });
      if (must_not_repeat(value) && !expiry.is_possible_between(lower, higher)) {
        found_.add_failure(anomaly::duplicate, describe_it);
      } else {
        found_.add(anomaly::duplicate, describe_it);
      }
    }
  }

  // A record must not be visible before its transaction has committed, not even to that
  // transaction.
  void find_precommitted_reads() {
    if (model_.overview.count(OperationKind::txn) == 0) return;
    for (std::uint32_t i = 0; i < history_.operations.size(); ++i) {
      if (history_.operations[i].kind != OperationKind::txn) continue;
      const RecordRange polled = history_.polled_range(history_.operations[i]);
      for (std::uint32_t r = polled.begin; r < polled.end; ++r) {
        const LogModel::Value& value = model_.values[model_.value_rows[r]];
        if (value.writer != i) continue;
        found_.add(anomaly::precommitted_read, [&] {
          return Finding{.subject = history_.subject(value.partition),
                         .witness = {i},
                         .sentence = say("transaction {} polled value {} from {}, which it had "
                                         "sent itself and not yet committed",
                                         part::Operation{i}, part::Value{value.value},
                                         name_of(value.partition))};
        });
        break;
      }
    }
  }

  // Finds the anomalies G1a and garbage-read.
  void find_bad_reads() {
    for (const std::uint32_t row : model_.unexplained_reads) {
      const LogModel::Value& value = model_.values[row];
      if (value.writer == no_row) {
        found_.add(anomaly::garbage_read, [&] {
          return Finding{
              .subject = history_.subject(value.partition),
              .witness = {value.first_ok_read},
              .sentence = say("{} read value {} from {}, which no operation ever sent there",
                              part::Operation{value.first_ok_read}, part::Value{value.value},
                              name_of(value.partition)),
              .variant = "never-sent"};
        });
      } else if (history_.operations[value.writer].outcome == Outcome::fail) {
        found_.add(anomaly::aborted_read, [&] {
          return Finding{
              .subject = history_.subject(value.partition),
              .witness = {value.writer, value.first_ok_read},
              .sentence =
                  say("{} read value {} from {}, but {}, which sent it, had failed for certain",
                      part::Operation{value.first_ok_read}, part::Value{value.value},
                      name_of(value.partition), part::Operation{value.writer})};
        });
      } else {
        found_.add(anomaly::garbage_read, [&] {
          return Finding{
              .subject = history_.subject(value.partition),
              .witness = {value.first_ok_read, value.writer},
              .sentence = say("{} had read value {} from {} before {} began to send it",
                              part::Operation{value.first_ok_read}, part::Value{value.value},
                              name_of(value.partition), part::Operation{value.writer}),
              .variant = "not-sent-yet"};
        });
      }
    }
  }

  const LogCheck& check_;
  const LogHistory& history_;
  const LogPromises& promises_;
  const LogModel& model_;
  const std::vector<std::int64_t>& required_from_;  // The first required offset of each partition.
  const std::vector<std::int64_t> required_by_read_;  // The same, at its last final read.
  FindingList& found_;
  const std::optional<Time> excused_until_;
  std::vector<std::string> unchecked_;
  std::set<std::string> left_out_;
};

}  // namespace

void check_contents(const LogCheck& check) {
  Contents contents(check);
  const std::vector<std::string> unchecked = contents.run();
  if (!contents.left_out().empty()) {
    check.doubts.push_back(fmt::format(
        "no final read polled partition {}, so it is unknown whether its unread records are there",
        fmt::join(contents.left_out(), ", ")));
  }
  const bool has_no_read = std::ranges::count(check.model.read_partitions, true) == 0;
  const bool is_required =
      check.promises.require_final_reads || (check.promises.final_polls_are_whole && has_no_read);
  if (!is_required || unchecked.empty()) return;
  check.doubts.push_back(
      fmt::format("no final read reached a stated end of {}, so it is unknown whether acknowledged "
                  "records are left",
                  fmt::join(unchecked, ", ")));
}

}  // namespace faultline::checkers
