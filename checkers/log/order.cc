// Finds ordering anomalies. The records that one process sends or polls must move forward through a
// partition without gaps.
//
// For each (process, partition), the position is the last record of an earlier ok operation. The
// position is read when an operation begins and written when an operation ends, so overlapping
// operations of one process are never compared. For processes that do one thing at a time, this
// compares exactly the consecutive operations. A position is cleared by any event that makes it
// meaningless: a seek, a rebalance, an assignment that drops the partition or gives it an offset,
// or a poll that returned records but did not succeed.
//
// A committed indefinite operation is checked against the position, and its own records must be in
// order. But it does not update the position, because it may have taken effect after later
// operations of its process.
//
// Processes are independent, so the events need not be visited in their global order. Before the
// pass checks an operation, it applies the earlier completions of the same process.
#include <algorithm>
#include <string_view>

#include "checkers/flat_index.h"
#include "checkers/log/expiry.h"
#include "checkers/log/log_rules.h"

namespace faultline::checkers {

namespace {

// The last record seen in a sequence, with its index in LogHistory::records and its index in its
// partition.
struct Position {
  std::uint32_t record = no_row;
  std::uint32_t operation = no_row;
  std::uint32_t index = no_row;
};

// The progress of either the sends or the polls of one process in one partition.
struct Walk {
  Position position{};     // The position after the process's completed operations.
  Position last_walked{};  // The last record of the operation that began last.
};

/// The state of one process in one partition.
struct Track {
  std::uint32_t process_row = 0;
  std::uint32_t partition = 0;
  Walk sent{};
  Walk polled{};
  // The positions of polls that began before this event are invalid.
  std::uint32_t forgotten_at = 0;
  std::uint32_t kept_at = 0;  // The event index of the last assignment that kept the partition.
};

// An operation in progress that completes later in the history.
struct UnderWay {
  std::uint32_t completion_index = 0;
  std::uint32_t operation = 0;
  std::uint32_t only_track = no_row;  // The operation's track, if it uses only one track.

  // The order is reversed, so that the operation that ends first is at the top of a heap.
  bool operator<(const UnderWay& other) const { return completion_index > other.completion_index; }
};

struct Process {
  std::int32_t id = 0;
  // Like Track::forgotten_at, but applies to all tracks of the process.
  std::uint32_t forgotten_at = 0;
  // The event of the last assignment. It invalidates earlier positions in the tracks that the
  // assignment did not keep.
  std::uint32_t assigned_at = 0;
  std::uint32_t latest_track = no_row;
  std::vector<UnderWay> under_way{};  // A heap of the operations in progress.
};

// Finds processes by id. Uses a table if the ids are dense, and otherwise a hash index.
class ProcessTable {
 public:
  explicit ProcessTable(const Extent& ids)
      : ids_(ids), table_(ids.dense() ? ids.width() : 0, no_row) {}

  std::uint32_t row_of(std::int32_t id) {
    if (!table_.empty()) {
      std::uint32_t& row = table_[ids_.at(id)];
      if (row == no_row) row = add(id);
      return row;
    }
    const std::uint32_t row =
        hashed_.find(hash(id), [&](std::uint32_t at) { return rows_[at].id == id; });
    if (row != no_row) return row;
    hashed_.insert(hash(id), add(id), [&](std::uint32_t at) { return hash(rows_[at].id); });
    return static_cast<std::uint32_t>(rows_.size() - 1);
  }

  Process& operator[](std::uint32_t row) { return rows_[row]; }

 private:
  static std::uint64_t hash(std::int32_t id) {
    return FlatIndex::hash(0, static_cast<std::uint32_t>(id));
  }

  std::uint32_t add(std::int32_t id) {
    rows_.push_back({.id = id});
    return static_cast<std::uint32_t>(rows_.size() - 1);
  }

  const Extent ids_;
  std::vector<std::uint32_t> table_;
  FlatIndex hashed_;
  std::vector<Process> rows_;
};

class OrderCheck {
 public:
  explicit OrderCheck(const LogCheck& check)
      : history_(check.history),
        model_(check.model),
        promises_(check.promises),
        found_(check.found),
        resets_(explained_resets(check)),
        producer_expiry_(check),
        processes_(check.model.overview.processes) {
    for (std::uint32_t p = 0; p < check.required_from.size(); ++p) {
      const auto begin = model_.by_index.begin() + model_.partition_base[p];
      const auto end = model_.by_index.begin() + model_.partition_base[p + 1];
      const auto first = std::partition_point(begin, end, [&](std::uint32_t row) {
        return model_.offsets[row].offset < check.required_from[p];
      });
      first_required_index_.push_back(static_cast<std::uint32_t>(first - begin));
    }
    has_no_holes_.resize(first_required_index_.size());
    for (const RetentionPolicy& policy : promises_.retention)
      has_no_holes_[policy.partition.value()] = policy.skips_only_a_prefix();
  }

  void run() {
    for_each_operation(history_, [&](std::uint32_t i, const LogOperation& operation) {
      const std::uint32_t row = processes_.row_of(operation.process);
      std::vector<UnderWay>& under_way = processes_[row].under_way;
      while (!under_way.empty() && precedes(under_way.front(), operation)) {
        end(under_way.front(), row);
        std::pop_heap(under_way.begin(), under_way.end());
        under_way.pop_back();
      }

      const std::uint32_t only_track = begin(i, row);
      if (operation.completion_index == no_event) return;
      under_way.push_back({operation.completion_index, i, only_track});
      std::push_heap(under_way.begin(), under_way.end());
    });
  }

 private:
  bool precedes(const UnderWay& earlier, const LogOperation& operation) const {
    return earlier.completion_index < operation.invoke_index ||
           (promises_.polls_take_turns && operation.kind == OperationKind::poll &&
            history_.operations[earlier.operation].kind == OperationKind::poll);
  }

  // Consecutive records of a process usually belong to the same partition.
  std::uint32_t track_row(std::uint32_t process_row, std::uint32_t partition) {
    std::uint32_t& row = processes_[process_row].latest_track;
    if (row != no_row && tracks_[row].partition == partition) return row;

    const std::uint64_t hash = FlatIndex::hash(process_row, partition);
    row = index_.find(hash, [&](std::uint32_t at) {
      return tracks_[at].partition == partition && tracks_[at].process_row == process_row;
    });
    if (row == no_row) {
      row = static_cast<std::uint32_t>(tracks_.size());
      tracks_.push_back({.process_row = process_row, .partition = partition});
      index_.insert(hash, row, [&](std::uint32_t at) {
        return FlatIndex::hash(tracks_[at].process_row, tracks_[at].partition);
      });
    }
    return row;
  }

  // Checks the order of an operation's records. Returns its track if it is an ok send or poll of a
  // single partition, and otherwise no_row.
  std::uint32_t begin(std::uint32_t index, std::uint32_t process_row) {
    const LogOperation& operation = history_.operations[index];
    if (!has_values(operation.kind))
      return forget_for(operation, process_row, operation.invoke_index), no_row;

    const bool ok = operation.outcome == Outcome::ok;
    const bool happened = ok || (promises_.indefinite_in_order && model_.committed[index]);
    const bool polls = operation.kind != OperationKind::send && !operation.rebalanced &&
                       (happened || promises_.rewinds_on_abort);
    const std::uint32_t sent = happened ? walk_sends(index, process_row) : no_row;
    const std::uint32_t polled = polls ? walk_polls(index, process_row) : no_row;
    if (!ok || operation.kind == OperationKind::txn) return no_row;
    return operation.kind == OperationKind::send ? sent : polled;
  }

  std::uint32_t walk_sends(std::uint32_t index, std::uint32_t process_row) {
    return walk(
        index, process_row, history_.sent_range(history_.operations[index]), &Track::sent,
        [&](const Track&, const Position& from, const Position& to) { compare_sends(from, to); });
  }

  std::uint32_t walk_polls(std::uint32_t index, std::uint32_t process_row) {
    return walk(index, process_row, history_.polled_range(history_.operations[index]),
                &Track::polled, [&](const Track& at, const Position& from, const Position& to) {
                  if (from.operation == index || usable(from, at)) compare_polls(from, to);
                });
  }

  // Updates or clears the process's positions when one of its operations completes.
  void end(const UnderWay& ended, std::uint32_t process_row) {
    const LogOperation& operation = history_.operations[ended.operation];
    if (operation.rebalanced) {
      Process& whole = processes_[process_row];
      whole.forgotten_at = std::max(whole.forgotten_at, operation.invoke_index);
    }

    const auto side = operation.kind == OperationKind::send ? &Track::sent : &Track::polled;
    if (ended.only_track != no_row &&
        (tracks_[ended.only_track].*side).last_walked.operation == ended.operation)
      return remember((tracks_[ended.only_track].*side).last_walked,
                      tracks_[ended.only_track].*side);

    if (!has_values(operation.kind))
      return forget_for(operation, process_row, operation.completion_index);
    if (operation.outcome != Outcome::ok && promises_.rewinds_on_abort) return;
    if (operation.outcome != Outcome::ok)
      return forget(history_.polled_by(operation), process_row, operation.completion_index);
    remember(ended.operation, process_row, history_.sent_range(operation), &Track::sent);
    remember(ended.operation, process_row, history_.polled_range(operation), &Track::polled);
  }

  void forget_for(const LogOperation& operation, std::uint32_t process_row, std::uint32_t event) {
    switch (operation.kind) {
      case OperationKind::assign: assign(operation, process_row, event); break;
      case OperationKind::subscribe:
      case OperationKind::rebalance: processes_[process_row].forgotten_at = event; break;
      case OperationKind::seek: forget(history_.records_of(operation), process_row, event); break;
      case OperationKind::send:
      case OperationKind::poll:
      case OperationKind::txn:
      case OperationKind::commit:
      case OperationKind::offset_fetch: break;
    }
  }

  void assign(const LogOperation& operation, std::uint32_t process_row, std::uint32_t event) {
    if (operation.outcome == Outcome::fail) return;
    for (const LogRecord& record : history_.records_of(operation)) {
      Track& track = tracks_[track_row(process_row, record.partition.value())];
      track.forgotten_at = record.offset == no_offset ? forgotten_at(track) : event;
      track.kept_at = event;
    }
    processes_[process_row].assigned_at = event;
  }

  std::uint32_t forgotten_at(const Track& track) {
    const Process& process = processes_[track.process_row];
    return std::max({track.forgotten_at, process.forgotten_at,
                     track.kept_at < process.assigned_at ? process.assigned_at : 0});
  }

  void forget(std::span<const LogRecord> listed, std::uint32_t process_row, std::uint32_t event) {
    for (const LogRecord& record : listed)
      tracks_[track_row(process_row, record.partition.value())].forgotten_at = event;
  }

  bool usable(const Position& position, const Track& at) {
    const std::uint32_t began = history_.operations[position.operation].invoke_index;
    return began >= forgotten_at(at);
  }

  // Compares an operation's first record in each partition with the stored position, and each later
  // record with its predecessor. A record that directly follows its predecessor is in order under
  // all rules. Returns the track if all records belong to one partition.
  template <class Compare>
  std::uint32_t walk(std::uint32_t index, std::uint32_t process_row, RecordRange range,
                     Walk Track::* side, Compare compare) {
    std::uint32_t row = no_row;
    bool only = true;
    Position from;
    for (std::uint32_t r = range.begin; r < range.end; ++r) {
      const Position to{r, index, model_.index_of(r)};
      if (to.index == no_row) continue;

      const std::uint32_t partition = history_.records[r].partition.value();
      if (row == no_row || tracks_[row].partition != partition) {
        if (row != no_row) (tracks_[row].*side).last_walked = from;
        only = only && row == no_row;
        row = track_row(process_row, partition);
        const Walk& way = tracks_[row].*side;
        from = way.last_walked.operation == index ? way.last_walked : way.position;
      }

      if (from.record != no_row && to.index != from.index + 1) compare(tracks_[row], from, to);
      from = to;
    }

    if (row != no_row) (tracks_[row].*side).last_walked = from;
    return only ? row : no_row;
  }

  // Stores the operation's last record in each partition as the new position.
  void remember(std::uint32_t index, std::uint32_t process_row, RecordRange range,
                Walk Track::* side) {
    for (std::uint32_t r = range.begin; r < range.end;) {
      const std::uint32_t run = end_of_run(r, range.end);
      if (const std::uint32_t last = last_placed(r, run); last != no_row) {
        const std::uint32_t row = track_row(process_row, history_.records[r].partition.value());
        remember({last, index, model_.index_of(last)}, tracks_[row].*side);
      }
      r = run;
    }
  }

  static void remember(const Position& last, Walk& way) {
    if (way.position.record == no_row || way.position.operation <= last.operation)
      way.position = last;
  }

  // Returns the end of the run of same-partition records that begins at `record`.
  std::uint32_t end_of_run(std::uint32_t record, std::uint32_t end) const {
    const PartitionIndex partition = history_.records[record].partition;
    while (record < end && history_.records[record].partition == partition) ++record;
    return record;
  }

  // Returns the last record in [begin, end) that has a known index in the log, or no_row.
  std::uint32_t last_placed(std::uint32_t begin, std::uint32_t end) const {
    for (; end > begin; --end) {
      if (model_.index_of(end - 1) != no_row) return end - 1;
    }
    return no_row;
  }

  void compare_polls(const Position& from, const Position& to) {
    const bool internal = from.operation == to.operation;
    if (to.index <= from.index) {
      report(internal ? anomaly::int_nonmonotonic_poll : anomaly::nonmonotonic_poll, "polled",
             "goes back", from, to);
      return;
    }
    const std::uint32_t partition = history_.records[to.record].partition.value();
    const std::uint32_t required =
        internal && has_no_holes_[partition] ? 0 : first_required_index_[partition];
    const std::uint32_t skipped = std::max(from.index + 1, required);
    if (skipped >= to.index) return;

    const auto covers = [&](const ExplainedReset& reset) {
      return reset.process == history_.operations[to.operation].process &&
             reset.skips(PartitionIndex(partition), model_.at_index(partition, skipped).offset) &&
             model_.at_index(partition, to.index - 1).offset < reset.to;
    };
    if (internal || std::ranges::none_of(resets_, covers))
      report_skip(internal ? anomaly::int_poll_skip : anomaly::poll_skip, from, to,
                  model_.at_index(partition, skipped));
  }

  void compare_sends(const Position& from, const Position& to) {
    const bool internal = from.operation == to.operation;
    if (to.index <= from.index) {
      // Sends that do not overlap keep their order whatever the partition has forgotten.
      const std::uint32_t base =
          model_.partition_base[history_.records[to.record].partition.value()];
      if (internal && producer_expiry_.is_possible_around(model_.by_index[base + to.index],
                                                          model_.by_index[base + from.index]))
        return;
      report(internal ? anomaly::int_nonmonotonic_send : anomaly::nonmonotonic_send, "sent",
             "lies before it", from, to);
    } else if (internal && to.index > from.index + 1) {
      report(anomaly::int_send_skip, "sent", "does not follow it directly", from, to);
    }
  }

  static std::vector<std::uint32_t> witness_of(const Position& from, const Position& to) {
    return from.operation == to.operation ? std::vector{to.operation}
                                          : std::vector{from.operation, to.operation};
  }

  Sentence position_text(std::uint32_t record) const {
    const LogRecord& at = history_.records[record];
    return at.offset == no_offset
               ? say("value {}", part::Value{at.value})
               : say("value {} at offset {}", part::Value{at.value}, part::Offset{at.offset});
  }

  // Returns a sentence such as "process 2 polled value 8 at offset 9 of t-0 in op 4 and then value
  // 3 at offset 3 in op 6".
  Sentence walk(std::string_view verb, const Position& from, const Position& to) const {
    const Sentence where =
        from.operation == to.operation ? "the same op" : Sentence(part::Operation{to.operation});
    return say("{} {} {} of {} in {} and then {} in {}",
               part::Process{history_.operations[to.operation].process}, verb,
               position_text(from.record),
               history_.partition_name(history_.records[to.record].partition),
               part::Operation{from.operation}, position_text(to.record), where);
  }

  void report(std::string_view name, std::string_view verb, std::string_view how,
              const Position& from, const Position& to) {
    found_.add(name, [&] {
      return Finding{.subject = history_.subject(history_.records[to.record].partition),
                     .witness = witness_of(from, to),
                     .sentence = say("{}, which {}", walk(verb, from, to), how)};
    });
  }

  void report_skip(std::string_view name, const Position& from, const Position& to,
                   const LogModel::Offset& skipped) {
    found_.add(name, [&] {
      Finding finding{
          .subject = history_.subject(skipped.partition),
          .witness = witness_of(from, to),
          .sentence =
              say("{}; it was not given value {} at offset {}, known from {}",
                  walk("polled", from, to), part::Value{model_.values[skipped.value_row].value},
                  part::Offset{skipped.offset}, part::Operation{skipped.operation}),
          .record = skipped.offset};
      if (std::find(finding.witness.begin(), finding.witness.end(), skipped.operation) ==
          finding.witness.end()) {
        finding.witness.push_back(skipped.operation);
      }
      return finding;
    });
  }

  const LogHistory& history_;
  const LogModel& model_;
  const LogPromises& promises_;
  FindingList& found_;
  const std::vector<ExplainedReset> resets_;
  const ProducerExpiry producer_expiry_;
  // The index of the first required record in each partition.
  std::vector<std::uint32_t> first_required_index_;
  // Whether the records of one poll are adjacent even below that index.
  std::vector<bool> has_no_holes_;
  ProcessTable processes_;
  std::vector<Track> tracks_;
  FlatIndex index_;  // A hash index over `tracks_`.
};

}  // namespace

void check_order(const LogCheck& check) { OrderCheck(check).run(); }

}  // namespace faultline::checkers
