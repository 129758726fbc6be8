// The checker for a partitioned log. It checks that the responses to clients fit one log per
// partition, with nothing lost, duplicated, reordered or invented, and that every promise of the
// configuration is kept.
//
// One function checks all log histories: those from simulated runs, from `faultline check`, and
// from tests on real processes. It is a pure function of the history, and nearly linear in
// practice. It builds on these definitions, per partition:
// - An operation is *committed* if it is ok, or if it is indefinite and an ok poll returned one of
//   its values.
// - The *log* maps offsets to values. It is built from all polls and from committed sends.
// - The *index* of an offset is its rank among the log's known offsets. Holes (control records,
//   lost attempts) do not count.
// - A *delta* is the difference between two indices. A record without an offset uses the first
//   index of its value.
//
// Each anomaly is defined in docs/reference/history-format.md. Literal implementations of those
// definitions are in tests/unit/checkers/invariants and tests/unit/checkers/log. The tests compare
// them with this checker on random histories.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "checkers/history.h"
#include "checkers/log/reset_to_end.h"
#include "checkers/verdict.h"

namespace faultline::checkers {

/// States how many targets may suffer a fault at once without the loss of any acknowledged record.
struct FaultClaim {
  std::string fault;  // FaultInterval::name
  std::uint32_t targets_at_once = 0;
};

/// Describes the records that a partition may discard. No other record may be missing.
struct RetentionPolicy {
  PartitionIndex partition{};
  /// The partition's log start at the end of the run, as the broker reports it. Records below it
  /// are no longer required.
  std::int64_t log_start = 0;
  /// Records below this offset were deleted on request.
  std::int64_t deleted_below = 0;
  std::optional<Duration> retention{};  // retention.ms
  /// The size limit (retention.bytes). It is checked only if all record sizes are known.
  std::optional<std::int64_t> retention_bytes{};
  /// cleanup.policy=compact: records may be gone while later ones remain, so lost-write, unseen and
  /// skips are not checked.
  bool compact = false;
  Duration min_compaction_lag{};  // min.compaction.lag.ms
  Duration delete_retention{};    // The time for which a tombstone is kept (delete.retention.ms).
  /// Whether a seek without an offset goes to the log start. The records that a consumer skips
  /// there had been deleted by then.
  bool resets_to_start = false;
  /// If true, `log_start` does not excuse a record that the partition's last final read had to
  /// return. It is for a run that went on after that read, with readers that may skip records.
  bool after_final_read = false;

  bool skips_only_a_prefix() const { return resets_to_start && !compact; }
};

/// Selects the dependencies between operations that the cycle search follows.
enum class Dependencies : std::uint8_t {
  none,
  /// A send precedes the polls that return its record. G1c (with -process and -realtime) is a
  /// failure.
  reads,
  /// In addition to `reads`, the offset order creates dependencies between two sends, and from a
  /// read of the log end to the next send.
  writes,
};

/// How strictly a log must follow a single order of all operations (linearizability.cc).
struct LinearizabilityRules {
  /// Whether every offset belongs to an append, so that each hole must be filled by an indefinite
  /// append. Set this to false if transaction markers, compaction or a retry's unseen second copy
  /// may take offsets. Holes then prove nothing.
  bool fill_holes = true;
  /// True: a send may have appended its value more than once (retries without idempotence). One
  /// copy must take effect before the send ends; the others at any time after it began.
  bool duplicates_allowed = false;
  /// If true, a send's records for one partition form a single batch. A batch is contiguous and
  /// becomes visible atomically, so no exact read ends inside it. The verdict is `unknown` if only
  /// part of a batch was seen, or if a hole can be explained only by unseen multi-record batches.
  bool atomic_batches = false;
};

/// The part of linearizability that a Kafka partition promises
/// (docs/concepts/consistency-models.md#kafka-partitions). It applies to any history, also with
/// transactions, retries and retention. If a partition cannot be decided, Verdict::linearizability
/// says so, and the outcome stays as the other rules leave it.
struct RealTimeRules {
  /// The partitions whose settings allow committed records to vanish. Reads prove nothing there, so
  /// only the order of the acknowledged appends is checked.
  std::vector<PartitionIndex> appends_only{};
};

/// What the configuration under test promises. Sequences, group generations and commits, and the
/// visibility of transactions are checked whenever the history records them. Every check that needs
/// a promise has a member here.
struct LogPromises {
  /// Anomalies that are reported but do not make the history invalid. The defaults suit a producer
  /// without idempotence: a retry after an attempt with an unknown outcome may append a second
  /// time, so `duplicate` is allowed. `int-send-skip` is never a failure, because another
  /// producer's records may lie between two records of one producer. Add `nonmonotonic-send` and
  /// `int-nonmonotonic-send` for a producer with several requests in flight and no idempotence,
  /// whose retries reorder records. A broker does not promise to keep what was sent with acks=1 or
  /// acks=0.
  std::vector<std::string> tolerated{
      std::string(anomaly::duplicate), std::string(anomaly::int_send_skip),
      std::string(anomaly::lost_acks_1), std::string(anomaly::lost_acks_0)};
  /// Processes that send with idempotence. Their duplicates are failures even if `duplicate` is
  /// tolerated.
  std::vector<std::int32_t> idempotent_processes{};
  /// Processes that read with read_uncommitted. A record of an aborted transaction is
  /// `uncommitted-read` for them, and `G1a` for any other.
  std::vector<std::int32_t> read_uncommitted_processes{};
  /// Partitions that are not listed must keep all records.
  std::vector<RetentionPolicy> retention{};
  /// A loss is excused if a fault hit more targets at once than the system claims to survive. A
  /// lost record that was sent before those targets had recovered is then `lost-beyond-bound`,
  /// which is never a failure. A fault without a claim must be survived on any number of targets.
  std::vector<FaultClaim> claims{};
  /// If true, each partition with acknowledged records needs a final read that reports its end
  /// offset. Without such a read, `unseen` cannot be checked, and the verdict is `unknown`.
  bool require_final_reads = false;
  /// If true, a final poll without an end offset is assumed to read its partitions completely, as
  /// in Jepsen's Kafka workload. If the final polls omit a partition with unread records, the
  /// verdict is `unknown`.
  bool final_polls_are_whole = false;
  /// True: a committed indefinite operation must follow the ordering rules. Set it to false for
  /// producers that split a send into requests which time out one by one, or whose records may be
  /// lost.
  bool indefinite_in_order = true;
  /// If true, after an unsuccessful poll or transaction a consumer continues where its last ok
  /// operation ended (Jepsen's rule). If false, the consumer's position is then unknown. Kafka's
  /// consumer does not go back unless the application seeks.
  bool rewinds_on_abort = false;
  /// If true, a consumer has one position, so each poll continues the one before it even if the two
  /// overlap.
  bool polls_take_turns = false;
  /// Whether the groups began without offsets, and the history has each attempt to commit one.
  bool has_all_commits = false;

  /// Whether records with the same key and producer must be stored in the order in which they were
  /// sent.
  bool key_order = false;
  /// Processes that send without idempotence. Nothing fences a send of theirs that has timed out,
  /// so it may land after later ones.
  std::vector<std::int32_t> unfenced_processes{};
  /// A polling consumer must receive the next record within this time.
  std::optional<Duration> recency_bound{};
  /// While clients send to a partition, it must accept a write within this time.
  std::optional<Duration> write_bound{};
  /// The time within which 99% of sends must be acknowledged.
  std::optional<Duration> produce_p99{};
  /// Every partition of a group must have an owner this long after the last change.
  std::optional<Duration> ownership_bound{};
  /// The groups whose transactions must process each record exactly once.
  std::vector<std::string> exactly_once_groups{};
  /// The groups whose polls must return every record below the group's last committed offset, also
  /// one that retention has deleted.
  std::vector<std::string> at_least_once_groups{};
  /// Whether a record of a share group that runs out of attempts is a failure.
  bool forbids_exhaustion = false;
  /// The groups whose polls must not return any record twice.
  std::vector<std::string> at_most_once_groups{};
  /// The groups in which each member has its own epoch instead of a common generation (KIP-848). A
  /// member keeps its partitions, and may commit offsets for them, while other members have higher
  /// epochs.
  std::vector<std::string> member_epoch_groups{};
  /// Whether a group's generations and member epochs may begin again, as when Kafka replaces an
  /// empty group. Equal numbers then prove nothing, unless both members go on using them.
  bool generations_restart = false;
  /// The shortest time after which the offsets of a group without subscribers expire
  /// (offsets.retention.minutes). If it is unset, they never do.
  std::optional<Duration> offsets_retention{};
  /// The shortest time after which a partition forgets an idle producer
  /// (producer.id.expiration.ms). If it is unset, it never does.
  std::optional<Duration> producer_expiration{};
  /// What a member skips in one of these is `lost-by-group`, provided that its position was deleted
  /// or its group could have no offset.
  std::vector<ResetToEnd> resets{};
  Dependencies dependencies = Dependencies::none;
  /// If set, each partition must be linearizable.
  std::optional<LinearizabilityRules> linearizable{};
  std::optional<RealTimeRules> real_time{};

  /// The number of findings per anomaly that are reported in full. Further findings are only
  /// counted.
  std::uint32_t findings_per_anomaly = 8;

  bool has_member_epochs(const std::string& group) const;

  /// The promises of idempotent producers: a duplicate is a failure.
  static LogPromises idempotent();
};

/// Returns the cycles that Kafka's transactions show without any fault, to be added to
/// LogPromises::tolerated. Writes are not isolated and become visible partition by partition. So
/// with Dependencies::writes every cycle is reported and none is a failure.
std::vector<std::string> cycles_normal_with_writes();

/// Checks `history` against all rules.
///
/// Returns: `unknown`, with the reasons, in two cases. Either the history violates a precondition
/// (a value was sent twice to one partition), or no rule failed but some rule could not be decided.
Verdict check_run_log(const LogHistory& history, const LogPromises& promises = {});

struct LogCheck;
/// A function that checks some of the rules (checkers/log/log_rules.h).
using LogRule = void (*)(const LogCheck& check);

/// Checks `history` against `rules` only. With no rules, it only measures what was tested and the
/// impact.
Verdict check_run_log(const LogHistory& recorded, const LogPromises& promises,
                      std::span<const LogRule> rules);

}  // namespace faultline::checkers
