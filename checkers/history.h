// A history: what clients of a partitioned log did and what they were told, and nothing else.
//
// Operations are single sends and polls, whole transactions that do both (Jepsen's Kafka workload calls them :txn), and what a
// member of a consumer group does: subscribe, be given partitions, commit offsets, ask for committed ones.
//
// The order of a history is the order of its *events* (an operation has two: its invocation and its completion), never its
// times: virtual times tie. Event indices are dense from 0, each used once. An operation without a completion, or with an
// indefinite one, may take effect at any time after its invocation, or never. `fail` is only for operations of which no attempt
// can have taken effect; a timeout, a broken connection and NOT_LEADER are indefinite.
//
// The layout is flat on purpose: operations, records and names are three arrays, so recording costs
// two pushes and the checkers run at memory speed. Data that few histories have (groups, keys,
// producers) is in separate arrays, which are empty if unused. The workload must make values unique
// per partition, and the checkers verify that.
// The file format is in docs/checkers/history-format.md (checkers/formats/history_jsonl.h).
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
#include "checkers/subject.h"

namespace faultline::checkers {

struct PartitionIndexTag;
/// A partition of the history: an index into LogHistory::partitions.
using PartitionIndex = Strong<PartitionIndexTag, std::uint32_t>;

/// The event index of a completion that never came.
inline constexpr std::uint32_t no_event = std::numeric_limits<std::uint32_t>::max();
/// The offset of a record whose position in the log the client was not told.
inline constexpr std::int64_t no_offset = -1;

enum class OperationKind : std::uint8_t {
  send,          // records to append; offsets are filled in by the completion
  poll,          // records returned, in the order they were returned
  assign,        // the consumer polls the listed partitions from now on; it keeps its position in those without an offset
  seek,          // the positions of the listed partitions are forgotten
  txn,           // a whole transaction: records sent, then records polled; `ok` is committed, `fail` is certainly aborted
  subscribe,     // the process joins its group for the listed partitions; none: it leaves. Positions are forgotten
  rebalance,     // completes with what the process owns from then on, in the group's `generation`. Positions are forgotten
  commit,        // the group's position is to become the listed offsets (those of the next records to read)
  offset_fetch,  // completes with the group's committed offsets; no_offset: none is committed
};

enum class Outcome : std::uint8_t { ok, fail, indefinite };

/// What a send waits for, numbered as on Kafka's wire. Only `all` comes with the promise that its records stay.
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

/// What is known of a record besides its position and value. `key`, `bytes` and `tombstone` belong
/// to the value, whichever operation reports them. Producer, epoch, sequence and timestamp are as
/// stored in the log (for a poll) or as sent (for a send).
struct RecordAttributes {
  std::int64_t key = no_key;
  std::int64_t producer = -1;  // Kafka's producer id
  std::int32_t sequence = -1;  // of this record, not of its batch
  std::int16_t epoch = -1;     // of the producer
  bool tombstone = false;      // a null value: deletes its key in a compacted partition
  std::int32_t bytes = 0;      // its size as retention by size counts it
  Time timestamp = no_time;    // the record's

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
  /// for a poll: partitions that the response lists without records
  std::vector<PartitionIndex> found_empty{};

  bool operator==(const OperationDetails&) const = default;
};

struct LogOperation {
  OperationKind kind = OperationKind::send;
  Outcome outcome = Outcome::indefinite;
  /// Partitions were reassigned during this poll, so earlier positions are meaningless.
  bool rebalanced : 1 = false;
  bool final_read : 1 = false;      // a poll made after all sends, to see what is left
  bool read_committed : 1 = false;  // its polls return what is committed, up to the last stable offset
  /// A successful send with acks=1 or acks=0. Its `outcome` is indefinite, because the log need not
  /// keep its records. Its offsets only say where the leader at that time put them.
  bool unpromised_ok : 1 = false;
  Acks acks = Acks::all;  // only for sends
  std::int32_t process = 0;
  std::uint32_t invoke_index = 0;
  std::uint32_t completion_index = no_event;
  Time invoked{};
  Time completed{};  // valid if the operation has a completion
  std::uint32_t first_record = 0;
  std::uint32_t record_count = 0;
  /// For a txn, the first `sent_count` records were sent, and the others were polled. The order
  /// between a send and a poll of one transaction is not kept, because no verdict depends on it.
  std::uint32_t sent_count = 0;
  PartitionIndex end_partition;
  /// A poll's exact end: the log end of `end_partition` that ListOffsets(latest) gave *during* this
  /// operation. Every record below it that the log still has was returned. For a read_committed
  /// poll it is the last stable offset. An empty poll is not exact. no_offset if there is no exact
  /// end.
  std::int64_t end_offset = no_offset;
  std::uint32_t error = 0;    // index into LogHistory::errors; 0 is the empty entry
  std::uint32_t details = 0;  // index into LogHistory::details; 0 is the empty entry

  /// Returns the outcome as the client saw it. Metrics and reports use this, while rules about the
  /// log use `outcome`.
  Outcome told() const { return unpromised_ok ? Outcome::ok : outcome; }
};
static_assert(sizeof(LogOperation) == 64);  // a cache line

/// A range of LogHistory::records.
struct RecordRange {
  std::uint32_t begin = 0;
  std::uint32_t end = 0;
};

/// A fault that was in force from `begin` to `end`; an instantaneous one has both equal.
struct FaultInterval {
  std::string name;    // "crash", "partition"
  std::string target;  // "node 0"
  Time begin{};
  Time end{};
};

struct LogHistory {
  std::vector<std::string> partitions;
  std::vector<LogOperation> operations;      // in order of invocation
  std::vector<LogRecord> records;            // the records of one operation are adjacent
  std::vector<RecordAttributes> attributes;  // empty, or one per record
  std::vector<OperationDetails> details{{}};
  std::vector<std::string> groups{""};
  std::vector<std::string> errors{""};
  std::vector<FaultInterval> faults;
  std::uint32_t event_count = 0;
  /// for partitions whose topic and index are known
  std::map<PartitionIndex, TopicPartition> topic_partitions{};
  Names names{};  // of clients, servers and values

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
    return {operation.kind == OperationKind::txn ? operation.first_record + operation.sent_count : end, end};
  }
  std::span<const LogRecord> records_in(RecordRange range) const {
    return std::span(records).subspan(range.begin, range.end - range.begin);
  }
  std::span<const LogRecord> sent_by(const LogOperation& operation) const { return records_in(sent_range(operation)); }
  std::span<const LogRecord> polled_by(const LogOperation& operation) const { return records_in(polled_range(operation)); }
  const OperationDetails& details_of(const LogOperation& operation) const { return details[operation.details]; }
  RecordAttributes attributes_of(std::uint32_t record) const {
    return record < attributes.size() ? attributes[record] : RecordAttributes{};
  }
  std::string_view partition_name(PartitionIndex id) const { return partitions[id.value()]; }
  /// A partition as the subject of a finding.
  Subject subject(PartitionIndex id) const;
  Subject subject(std::uint32_t partition) const { return subject(PartitionIndex(partition)); }
  /// The id of the partition called `name`, if the history has one. Linear in the number of partitions.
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

/// The events of `history` in order. Requires: the indices are dense (a HistoryRecorder and the JSONL reader see to it).
std::vector<EventRef> events_in_order(const LogHistory& history);

/// What an operation did and how it ended: "send t-0@5=17: ok".
std::string action_text(const LogHistory& history, std::uint32_t operation);
/// Like action_text(), with the client and the times: "op 34, reader-1: poll t-0@5=17: ok, 1.203000
/// s to 1.207000 s".
std::string describe(const LogHistory& history, std::uint32_t operation);

/// Formats a sentence about `history`. An operation is followed by its client's name, if there is
/// one and the sentence has not mentioned it yet: "op 34 (reader-1)".
std::string to_text(const Sentence& sentence, const LogHistory& history);

struct OperationIdTag;
/// An operation of a recorder: the index it has in LogHistory::operations.
using OperationId = Strong<OperationIdTag, std::uint32_t>;

/// Builds a history while a workload runs. One thread; a process may have several operations under way.
class HistoryRecorder {
 public:
  /// The id of a partition; the same for the same name. Look it up once per partition, not per operation.
  PartitionIndex partition(const Subject& subject);

  /// A send begins. `records` say what goes where; their offsets are ignored. Here and below `attributes` is empty or has one row
  /// per record.
  OperationId invoke_send(std::int32_t process, Time now, std::span<const LogRecord> records,
                          std::span<const RecordAttributes> attributes = {});
  OperationId invoke_poll(std::int32_t process, Time now, bool final_read = false);
  /// A transaction begins that will send `records`.
  OperationId invoke_txn(std::int32_t process, Time now, std::span<const LogRecord> records,
                         std::span<const RecordAttributes> attributes = {});
  /// An assign, a seek, a subscribe or a commit begins; `partitions` with the offset to go on from, or no_offset.
  OperationId invoke_positioning(OperationKind kind, std::int32_t process, Time now, std::span<const LogRecord> partitions);
  /// A rebalance or an offset_fetch begins: its completion lists partitions.
  OperationId invoke_listing(OperationKind kind, std::int32_t process, Time now);

  /// A send ends. `offsets`: one per record in the order of invoke_send, or no_offset; may be empty if none is known.
  void complete_send(OperationId id, Time now, Outcome outcome, std::span<const std::int64_t> offsets,
                     std::string_view error = {});
  /// A poll ends, with the records it returned in their order, even when the outcome is not ok.
  void complete_poll(OperationId id, Time now, Outcome outcome, std::span<const LogRecord> records, std::string_view error = {},
                     std::span<const RecordAttributes> attributes = {});
  /// A transaction ends: `offsets` as in complete_send, `polled` as in complete_poll.
  void complete_txn(OperationId id, Time now, Outcome outcome, std::span<const std::int64_t> offsets,
                    std::span<const LogRecord> polled, std::string_view error = {},
                    std::span<const RecordAttributes> attributes = {});
  /// An assign, a seek, a subscribe or a commit ends.
  void complete(OperationId id, Time now, Outcome outcome, std::string_view error = {});
  /// A rebalance or an offset_fetch ends.
  void complete_listing(OperationId id, Time now, Outcome outcome, std::span<const LogRecord> partitions,
                        std::string_view error = {});

  /// The exact end of a poll (see LogOperation::end_offset). Before or after its completion.
  void set_exact_end(OperationId id, PartitionIndex partition, std::int64_t end_offset);
  void add_found_empty(OperationId id, PartitionIndex partition) { details_of(id).found_empty.push_back(partition); }
  /// Requires: a send that is not completed yet.
  void set_acks(OperationId id, Acks acks);
  void set_rebalanced(OperationId id);
  void set_read_committed(OperationId id);
  /// The operation belongs to `group`, whose generation its process believes to be `generation` (-1: it has none yet).
  void set_group(OperationId id, std::string_view group, std::int32_t generation = -1);
  /// Records that the client of a txn now asks to commit or abort it.
  void set_decided(OperationId id);
  /// This overload is for replayed histories: the client asked after `events` events.
  void set_decided(OperationId id, std::uint32_t events);

  void add_fault(FaultInterval fault) { history_.faults.push_back(std::move(fault)); }
  /// What clients, servers and values are called.
  Names& names() { return history_.names; }

  const LogHistory& history() const { return history_; }
  LogHistory take() &&;

 private:
  OperationId invoke(OperationKind kind, std::int32_t process, Time now, std::span<const LogRecord> records,
                     std::span<const RecordAttributes> attributes);
  LogOperation& finish(OperationId id, Time now, Outcome outcome, std::string_view error);
  void add_records(LogOperation& operation, std::span<const LogRecord> records, std::span<const RecordAttributes> attributes);
  void fill_in_offsets(const LogOperation& operation, std::span<const std::int64_t> offsets);
  OperationDetails& details_of(OperationId id);

  LogHistory history_;
  std::unordered_map<std::string, PartitionIndex> partition_ids_;
  std::unordered_map<std::string, std::uint32_t> error_ids_;
  std::unordered_map<std::string, std::uint32_t> group_ids_;
};

}  // namespace faultline::checkers
