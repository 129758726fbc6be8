// A history records only the operations of the clients of a partitioned log, and the responses that
// the clients received.
//
// An operation is a send, a poll, a whole transaction that does both (:txn in Jepsen's Kafka
// workload), or an action of a consumer group member. A member subscribes, receives partitions,
// commits offsets and fetches committed offsets.
//
// Each operation has two *events*: its invocation and its completion. A history is ordered by event
// index and never by time, because virtual times can be equal. Event indices are consecutive from
// 0. An operation whose completion is missing or indefinite may take effect at any time after its
// invocation, or never. `fail` means that no attempt of the operation can have taken effect. A
// timeout, a broken connection and NOT_LEADER are indefinite.
//
// The layout is flat on purpose: operations, records and names are three arrays, so recording costs
// two pushes and the checkers run at memory speed. Data that few histories have (groups, keys,
// producers) is in separate arrays, which are empty if unused. The workload must make values unique
// per partition, and the checkers verify that.
// The file format is in docs/reference/history-format.md (checkers/formats/history_jsonl.h).
#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "base/strong.h"
#include "base/time.h"
#include "checkers/sentence.h"
#include "checkers/share_history.h"
#include "checkers/subject.h"

namespace faultline::checkers {

/// The event index that marks a missing completion.
inline constexpr std::uint32_t no_event = std::numeric_limits<std::uint32_t>::max();
/// The placeholder for an offset that the client does not know.
inline constexpr std::int64_t no_offset = -1;

enum class OperationKind : std::uint8_t {
  send,  // Appends records. The completion fills in their offsets.
  poll,  // Reads records, which are listed in the order in which they were returned.
  /// The consumer polls the listed partitions from now on. It keeps its position in each partition
  /// that is listed without an offset.
  assign,
  seek,  // The consumer forgets its positions in the listed partitions.
  /// A whole transaction, which lists its sent records and then its polled records. `ok` means
  /// committed, and `fail` means certainly aborted.
  txn,
  /// The process joins its group for the listed partitions, or leaves the group if the list is
  /// empty. The process forgets its positions.
  subscribe,
  /// The completion lists the partitions that the process owns in the group's `generation`. The
  /// process forgets its positions.
  rebalance,
  /// Commits the listed offsets for the group. Each is the offset of the next record to read.
  commit,
  /// The completion lists the group's committed offsets, with no_offset where none is committed.
  offset_fetch,
};

/// The acks setting of a send, with the values of Kafka's wire protocol. Only `all` guarantees that
/// the records are not lost.
enum class Acks : std::int8_t { all = -1, none = 0, leader = 1 };

std::string_view to_string(OperationKind kind);
std::string_view to_string(Outcome outcome);

/// One record that an operation sent or received. Other kinds of operation use only the partition
/// and the offset.
struct LogRecord {
  PartitionIndex partition;
  std::int64_t offset = no_offset;
  std::int64_t value = 0;

  bool operator==(const LogRecord&) const = default;
};

/// Optional attributes of a record. `key`, `bytes` and `tombstone` are properties of the record's
/// value, so they are the same in every operation. The other fields hold what was stored in the log
/// (for a poll) or what was sent (for a send).
struct RecordAttributes {
  std::int64_t key = no_key;
  std::int64_t producer = -1;  // Kafka's producer id.
  std::int32_t sequence = -1;  // The sequence number of this record, not of its batch.
  std::int16_t epoch = -1;     // The producer epoch.
  /// Whether the value is null, which deletes the key in a compacted partition.
  bool tombstone = false;
  std::int32_t bytes = 0;  // The record's size, as counted by size-based retention.
  Time timestamp = no_time;

  static constexpr std::int64_t no_key = std::numeric_limits<std::int64_t>::min();
  static constexpr Time no_time = Time::min();

  bool operator==(const RecordAttributes&) const = default;
};

/// Fields that only transactions and the operations of group members need.
struct OperationDetails {
  /// An index into LogHistory::groups, where 0 is the empty name. A poll or txn with a group reads
  /// on behalf of that group.
  std::uint32_t group = 0;
  /// The group's generation as the process knows it. For a rebalance, the new generation.
  std::int32_t generation = -1;
  /// For a txn, the number of events that had happened when its client asked to commit or abort.
  /// Until then the txn was certainly open. no_event means not recorded: the client may have asked
  /// right after the invocation.
  std::uint32_t decided_at = no_event;
  /// For a poll, the partitions that the response lists without records.
  std::vector<PartitionIndex> found_empty{};

  bool operator==(const OperationDetails&) const = default;
};

struct LogOperation {
  OperationKind kind = OperationKind::send;
  Outcome outcome = Outcome::indefinite;
  /// Partitions were reassigned during this poll, so earlier positions are meaningless.
  bool rebalanced : 1 = false;
  /// Whether this poll ran after all sends, to see which records remain.
  bool final_read : 1 = false;
  /// Whether the operation's polls return only committed records, up to the last stable offset.
  bool read_committed : 1 = false;
  /// A successful send with acks=1 or acks=0. Its `outcome` is indefinite, because the log need not
  /// keep its records. Its offsets only say where the leader at that time put them.
  bool unpromised_ok : 1 = false;
  /// A deposed leader may have answered this read of the log end. If such an end is too low, that
  /// is `stale-end` instead of `not-linearizable`.
  bool may_be_stale : 1 = false;
  Acks acks = Acks::all;  // Only sends use this field.
  std::int32_t process = 0;
  std::uint32_t invoke_index = 0;
  std::uint32_t completion_index = no_event;
  Time invoked{};
  Time completed{};  // This time is valid only if the operation has a completion.
  std::uint32_t first_record = 0;
  std::uint32_t record_count = 0;
  /// For a txn, the first `sent_count` records were sent, and the others were polled. The order
  /// between a send and a poll of one transaction is not kept, because no verdict depends on it.
  std::uint32_t sent_count = 0;
  PartitionIndex end_partition;
  /// For a poll, the *exact end*: the log end of `end_partition`, as returned by
  /// ListOffsets(latest) during this operation. All retained records below this offset were
  /// returned, unless the poll has no records and only asked for the end. For a read_committed
  /// poll, it is the last stable offset. The value is `no_offset` if the exact end is unknown; an
  /// empty poll does not establish it.
  std::int64_t end_offset = no_offset;
  std::uint32_t error = 0;    // An index into LogHistory::errors, where entry 0 is empty.
  std::uint32_t details = 0;  // An index into LogHistory::details, where entry 0 is empty.

  /// Returns the outcome as the client saw it. Metrics and reports use this, while rules about the
  /// log use `outcome`.
  Outcome told() const { return unpromised_ok ? Outcome::ok : outcome; }
};
static_assert(sizeof(LogOperation) == 64);  // An operation fills one cache line.

/// A range of LogHistory::records.
struct RecordRange {
  std::uint32_t begin = 0;
  std::uint32_t end = 0;
};

/// A fault that was active from `begin` to `end`. For an instantaneous fault, the two times are
/// equal.
struct FaultInterval {
  std::string name;    // "crash", "partition"
  std::string target;  // "node 0"
  Time begin{};
  Time end{};
};

struct LogHistory {
  std::vector<std::string> partitions;
  std::vector<LogOperation> operations;      // The operations, in order of invocation.
  std::vector<LogRecord> records;            // The records of one operation are adjacent.
  std::vector<RecordAttributes> attributes;  // This vector is empty or has one entry per record.
  std::vector<OperationDetails> details{{}};
  std::vector<std::string> groups{""};
  std::vector<std::string> errors{""};
  std::vector<FaultInterval> faults;
  std::uint32_t event_count = 0;
  /// The topic and index of each partition, if known.
  std::map<PartitionIndex, TopicPartition> topic_partitions{};
  Names names{};  // The names of clients, servers and values.
  ShareHistory shares{};

  std::span<const LogRecord> records_of(const LogOperation& operation) const {
    return std::span(records).subspan(operation.first_record, operation.record_count);
  }
  /// Returns the records that an operation sent: all records of a send, or the first part of a
  /// txn's records.
  RecordRange sent_range(const LogOperation& operation) const {
    std::uint32_t count = 0;
    if (operation.kind == OperationKind::send) count = operation.record_count;
    if (operation.kind == OperationKind::txn) count = operation.sent_count;
    return {operation.first_record, operation.first_record + count};
  }
  /// Returns the records that an operation received: all records of a poll, or the last part of a
  /// txn's records.
  RecordRange polled_range(const LogOperation& operation) const {
    const std::uint32_t end = operation.first_record + operation.record_count;
    if (operation.kind == OperationKind::poll) return {operation.first_record, end};
    return {
        operation.kind == OperationKind::txn ? operation.first_record + operation.sent_count : end,
        end};
  }
  std::span<const LogRecord> records_in(RecordRange range) const {
    return std::span(records).subspan(range.begin, range.end - range.begin);
  }
  std::span<const LogRecord> sent_by(const LogOperation& operation) const {
    return records_in(sent_range(operation));
  }
  std::span<const LogRecord> polled_by(const LogOperation& operation) const {
    return records_in(polled_range(operation));
  }
  const OperationDetails& details_of(const LogOperation& operation) const {
    return details[operation.details];
  }
  RecordAttributes attributes_of(std::uint32_t record) const {
    return record < attributes.size() ? attributes[record] : RecordAttributes{};
  }
  std::string_view partition_name(PartitionIndex id) const { return partitions[id.value()]; }
  /// Returns the partition as the subject of a finding.
  Subject subject(PartitionIndex id) const;
  Subject subject(std::uint32_t partition) const { return subject(PartitionIndex(partition)); }
  /// The id of the partition called `name`, if the history has one. Linear in the number of
  /// partitions.
  std::optional<PartitionIndex> find_partition(std::string_view name) const;
};

/// Returns whether operations of this kind send or poll records.
constexpr bool has_values(OperationKind kind) {
  return kind == OperationKind::send || kind == OperationKind::poll || kind == OperationKind::txn;
}

/// One event of a history: an operation's index, and which of its two events it is.
struct EventRef {
  std::uint32_t operation = no_event;
  bool completion = false;
};

/// Makes all times in `history` relative to `begin`. Requires: nothing in it ended before `begin`.
void count_times_from(Time begin, LogHistory& history);

/// Returns the events of `history` in order.
/// Requires: the event indices are consecutive. HistoryRecorder and the JSONL reader guarantee
/// this.
std::vector<EventRef> events_in_order(const LogHistory& history);

/// Describes an operation and its outcome, for example "send t-0@5=17: ok".
std::string action_text(const LogHistory& history, std::uint32_t operation);
/// Like action_text(), with the client and the times: "op 34, reader-1: poll t-0@5=17: ok, 1.203000
/// s to 1.207000 s".
std::string describe(const LogHistory& history, std::uint32_t operation);

/// Formats a sentence about `history`. An operation is followed by its client's name, if there is
/// one and the sentence has not mentioned it yet: "op 34 (reader-1)".
std::string to_text(const Sentence& sentence, const LogHistory& history);

struct OperationIdTag;
/// Identifies a recorded operation by its index in LogHistory::operations.
using OperationId = Strong<OperationIdTag, std::uint32_t>;

/// Builds a history while a workload runs. The class is not thread-safe. A process may have several
/// operations in progress.
class HistoryRecorder {
 public:
  /// Returns the id of a partition. The same name always gets the same id. Call this function once
  /// per partition, not once per operation.
  PartitionIndex partition(const Subject& subject);

  /// Records the start of a send. The offsets in `records` are ignored. In this function and the
  /// following functions, `attributes` is empty or has one entry per record.
  OperationId invoke_send(std::int32_t process, Time now, std::span<const LogRecord> records,
                          std::span<const RecordAttributes> attributes = {});
  OperationId invoke_poll(std::int32_t process, Time now, bool final_read = false);
  /// Records the start of a transaction that will send `records`.
  OperationId invoke_txn(std::int32_t process, Time now, std::span<const LogRecord> records,
                         std::span<const RecordAttributes> attributes = {});
  /// Adds records to those that an open transaction sends.
  void add_to_txn(OperationId id, std::span<const LogRecord> records,
                  std::span<const RecordAttributes> attributes = {});
  /// Records the start of an assign, a seek, a subscribe or a commit. Each entry of `partitions`
  /// has the offset to continue from, or no_offset.
  OperationId invoke_positioning(OperationKind kind, std::int32_t process, Time now,
                                 std::span<const LogRecord> partitions);
  /// Records the start of a rebalance or an offset_fetch. The completion will list the partitions.
  OperationId invoke_listing(OperationKind kind, std::int32_t process, Time now);

  /// Records the end of a send. `offsets` has one offset or no_offset for each record, in the order
  /// given to invoke_send(). It may be empty if no offset is known.
  void complete_send(OperationId id, Time now, Outcome outcome,
                     std::span<const std::int64_t> offsets, std::string_view error = {});
  /// Records the end of a poll. `records` lists the returned records in order, even if the outcome
  /// is not `ok`.
  void complete_poll(OperationId id, Time now, Outcome outcome, std::span<const LogRecord> records,
                     std::string_view error = {},
                     std::span<const RecordAttributes> attributes = {});
  /// Records the end of a transaction. See complete_send() for `offsets`, and complete_poll() for
  /// `polled`.
  void complete_txn(OperationId id, Time now, Outcome outcome,
                    std::span<const std::int64_t> offsets, std::span<const LogRecord> polled,
                    std::string_view error = {}, std::span<const RecordAttributes> attributes = {});
  /// Records the end of an assign, a seek, a subscribe or a commit.
  void complete(OperationId id, Time now, Outcome outcome, std::string_view error = {});
  /// Records the end of a rebalance or an offset_fetch.
  void complete_listing(OperationId id, Time now, Outcome outcome,
                        std::span<const LogRecord> partitions, std::string_view error = {});

  /// Sets the exact end offset of a poll (see LogOperation::end_offset), either before or after the
  /// poll completes.
  void set_exact_end(OperationId id, PartitionIndex partition, std::int64_t end_offset);
  void add_found_empty(OperationId id, PartitionIndex partition) {
    details_of(id).found_empty.push_back(partition);
  }
  /// Requires: a send that is not completed yet.
  void set_acks(OperationId id, Acks acks);
  /// Corrects the partition of a send's record number `index`, which a producer may choose only
  /// after the invocation.
  void set_partition(OperationId id, std::size_t index, PartitionIndex partition) {
    history_.records[history_.operations[id.value()].first_record + index].partition = partition;
  }
  void set_process(OperationId id, std::int32_t process) {
    history_.operations[id.value()].process = process;
  }
  void set_rebalanced(OperationId id);
  void set_may_be_stale(OperationId id) { history_.operations[id.value()].may_be_stale = true; }
  void set_read_committed(OperationId id);
  /// Assigns the operation to `group`. `generation` is the group's generation as known to the
  /// process, or -1 if it knows none yet.
  void set_group(OperationId id, std::string_view group, std::int32_t generation = -1);
  /// Records that the client of a txn now asks to commit or abort it.
  void set_decided(OperationId id);
  /// This overload is for replayed histories: the client asked after `events` events.
  void set_decided(OperationId id, std::uint32_t events);

  void add_fault(FaultInterval fault) { history_.faults.push_back(std::move(fault)); }
  /// Returns the display names of clients, servers and values.
  Names& names() { return history_.names; }
  ShareHistory& shares() { return history_.shares; }

  const LogHistory& history() const { return history_; }
  LogHistory take() &&;

 private:
  OperationId invoke(OperationKind kind, std::int32_t process, Time now,
                     std::span<const LogRecord> records,
                     std::span<const RecordAttributes> attributes);
  LogOperation& finish(OperationId id, Time now, Outcome outcome, std::string_view error);
  void add_records(LogOperation& operation, std::span<const LogRecord> records,
                   std::span<const RecordAttributes> attributes);
  void move_sent_to_end(LogOperation& operation);
  void fill_in_offsets(const LogOperation& operation, std::span<const std::int64_t> offsets);
  OperationDetails& details_of(OperationId id);

  LogHistory history_;
  std::unordered_map<std::string, PartitionIndex> partition_ids_;
  std::unordered_map<std::string, std::uint32_t> error_ids_;
  std::unordered_map<std::string, std::uint32_t> group_ids_;
};

}  // namespace faultline::checkers
