// Partition: one replica of one partition, on top of its log. Handlers and fetchers work with
// partitions through this class.
//
// A replica leads, follows, or does neither. The rules of both roles are pure
// (broker/replica/replication). This class tells the rules what the log does, and carries out their
// decisions. A role belongs to one leader epoch, and ends as soon as the metadata names another
// epoch, even if the same broker leads again. Produce requests that are still waiting then get
// NOT_LEADER_OR_FOLLOWER, because the outcome for their records is unknown. The next role begins
// when the whole log is durable and, for a leader, the new epoch is on disk.
//
// An idle partition has no timers and costs nothing: Replicas ticks the leaders that ask for it,
// and ReplicaFetcher drives the followers.
//
//   FollowerRole    when a follower may fetch                              (follower_role.h)
//   ReadRepair      the repair that reads wait for                         (read_repair.h)
//   Watchers        long polls                                             (watchers.h)
//   record_search   offsets by time                                        (record_search.h)
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <variant>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "base/topic_partition.h"
#include "broker/config/topic_config.h"
#include "broker/log/compaction/compaction_progress.h"
#include "broker/log/partition_log.h"
#include "broker/metadata/records.h"
#include "broker/protocol/messages/fetch.h"
#include "broker/protocol/outcome.h"
#include "broker/replica/batch_checker.h"
#include "broker/replica/change_journal.h"
#include "broker/replica/follower_role.h"
#include "broker/replica/limit_refusals.h"
#include "broker/replica/record_search.h"
#include "broker/replica/repair/read_repair.h"
#include "broker/replica/replication/fetch_check.h"
#include "broker/replica/replication/follower.h"
#include "broker/replica/replication/leader.h"
#include "broker/replica/replication/marker_rules.h"
#include "broker/replica/replication/refused_batches.h"
#include "broker/replica/watchers.h"
#include "codec/records.h"
#include "codec/schema.h"
#include "runtime/env.h"
#include "runtime/sync.h"

namespace faultline {

using replication::BrokerId;

class Compactor;
struct CompactorBudget;
class DurableExtents;
class Partition;

/// Identifies a leader's append, for wait_committed().
struct CommitTicket {
  AppendTicket append;  // For a duplicate batch, this is the ticket of the original batch.
  std::int32_t leader_epoch = -1;
};

struct AppendedBatch {
  std::int64_t base_offset = 0;
  std::int64_t log_append_time_ms = -1;  // The value is -1 unless the broker sets the timestamps.
  CommitTicket ticket;
  /// The size of a client's batch in the topic's codec; 0 for a duplicate.
  std::size_t stored_bytes = 0;
};

/// From this version on a produce request adds its partitions to the transaction (KIP-890).
inline constexpr protocol::Version produce_adds_partitions_since = 12;

/// A snapshot of the leader's state for one producer, taken before the leader asks the coordinator
/// to confirm a transaction.
struct TransactionGuard {
  replication::ProducerId producer_id = -1;
  std::int16_t producer_epoch = -1;
  /// Whether the transaction already has batches in this partition. If so, the leader need not ask
  /// the coordinator.
  bool open = false;
  std::int32_t leader_epoch = -1;
  std::int64_t last_offset = -1;
  std::int32_t coordinator_epoch = -1;  // The epoch in the producer's last marker.

  bool operator==(const TransactionGuard&) const = default;
};

/// Identifies a deletion that the leader has carried out, for wait_deleted().
struct Deletion {
  std::int64_t offset = 0;  // No record below this offset may be read again.
  std::int32_t leader_epoch = -1;
};

struct PartitionRead {
  std::int64_t high_watermark = -1;
  std::int64_t log_start_offset = -1;
  protocol::Records records;
  std::int64_t last_stable_offset = -1;
  /// The aborted transactions in `records`, sorted by first offset. Set only for
  /// Reader::committed_consumer.
  std::vector<protocol::FetchResponse::Topic::Partition::AbortedTransaction> aborted;
};

/// The part of a follower's fetch request that concerns one partition.
struct ReplicaFetch {
  replication::FollowerFetch follower;
  std::int32_t leader_epoch = -1;  // The leader epoch that the follower knows.
  std::int32_t last_fetched_epoch = -1;
  std::size_t max_bytes = 0;
  bool at_least_one = true;  // Whether to return the first batch even if it exceeds max_bytes.
};

/// The response to a ReplicaFetch. Watermark and log start are set with every error code, because a
/// follower that is out of range needs them.
struct ReplicaRead {
  std::int64_t high_watermark = -1;
  std::int64_t log_start_offset = -1;
  ErrorCode error_code = ErrorCode::none;
  /// The point where the two logs diverge. If this is set, the result has no records.
  std::optional<EpochEnd> diverging;
  protocol::Records records;
};

/// Which replicas may serve a read.
enum class ReadFrom : std::uint8_t {
  leader,
  any_replica,  // Followers also serve the read, up to the high watermark that they know (KIP-392).
  /// Any replica serves its whole log, even without a role. A broker uses this mode to repair its
  /// own log.
  any_log,
};

/// Selects what a read does when it finds damaged batches.
enum class OnDamage : std::uint8_t {
  repair,  // The read waits until the batches are repaired from another replica, if possible.
  /// The read fails at once. A broker that repairs its own log uses this mode, so that two brokers
  /// never wait for each other.
  refuse,
};

/// Converts a topic's settings to the settings of its logs.
LogConfig log_config_of(const TopicConfig& config, Duration disk_timeout);

/// The services that a partition needs from its broker. The functions must not suspend.
struct PartitionHost {
  Env& env;
  BrokerId self = replication::no_broker;
  Duration lag_time_max{};
  Duration disk_timeout{};
  Duration fetch_backoff{};
  Duration repair_timeout{};  // The time that a read waits for damage to be repaired.
  /// The status of each broker in the committed metadata that this broker knows. Replicas keeps it
  /// up to date.
  replication::BrokerStatuses brokers;
  /// Returns the broker's rack, or an empty string if it is unknown.
  std::function<std::string_view(BrokerId)> rack_of;
  /// Sends an AlterPartition request; its response goes to Partition::on_isr_response().
  std::function<void(Partition&, const replication::IsrProposal&)> propose;
  /// Reports that the partition can be fetched from this leader, for the first time or again.
  std::function<void(Partition&, BrokerId leader)> may_fetch;
  /// Reports that the partition's next fetch from `leader` may have changed, or that the partition
  /// no longer follows that leader.
  std::function<void(Partition&, BrokerId leader)> fetch_changed = [](Partition&, BrokerId) {};
  /// Reports that this replica cannot store the leader's records, so that the broker notifies the
  /// leader.
  std::function<void(Partition&)> cannot_write = [](Partition&) {};
  /// Asks for one call of Partition::tick(), at the broker's next check for lagging followers.
  std::function<void(Partition&)> wants_tick = [](Partition&) {};
  /// Reports that the log was fenced.
  std::function<void(Partition&)> log_failed;
  /// Starts a repair of the damage that PartitionLog::take_damage() returns. The repair reports its
  /// progress to Partition::repairs().
  std::function<void(Partition&)> repair;
  std::size_t producers_max = SIZE_MAX;  // The maximum number of producers per partition.
  DurableExtents* extents = nullptr;     // The pointer is null for a standalone partition.
  bool awaits_first_batches = true;      // See OwnFeatures::defers_after_refusal.
  replication::RefusedBatches refused{};
  LimitRefusals limit_refusals{};
  BatchChecker batches{};
  Condition changed{};  // See Replicas::wait_for_change().
  /// Serializes searches by timestamp, because each search keeps a whole decompressed batch in
  /// memory.
  Mutex searching{};
  /// It is shared so that an observer can tell it from the journal of a later process.
  std::shared_ptr<ChangeJournal> journal = std::make_shared<ChangeJournal>();
};

class Partition final : public std::enable_shared_from_this<Partition> {
 public:
  /// A new partition neither leads nor follows. `host` outlives it.
  Partition(PartitionHost& host, Uuid topic_id, TopicPartition name, const TopicConfig& config,
            std::unique_ptr<PartitionLog> log);
  ~Partition();
  Partition(const Partition&) = delete;
  Partition& operator=(const Partition&) = delete;

  // --- identity and state (partition.cc) ---

  TopicIdPartition id() const { return {topic_id_, topic_partition_.partition}; }
  const Uuid& topic_id() const { return topic_id_; }
  const TopicPartition& topic_partition() const { return topic_partition_; }
  /// Returns topic and partition as text: "orders-3".
  const std::string& name() const { return name_; }
  const TopicConfig& config() const { return config_; }
  /// Whether config() is in force: configure() was called, and the log has taken over the settings.
  bool configured() const { return configured_; }
  bool leads() const { return leading() != nullptr; }
  /// Returns the leader's rules, or nullptr if this replica does not lead.
  const replication::Leader* leading() const;
  const replication::Follower* following() const;
  /// Returns the partition's leader, which may be this broker, or `no_broker` if this replica has
  /// no role.
  BrokerId leader() const;
  /// Returns the epoch of the current role, or -1 if there is no role. Waiting requests give up
  /// when it changes.
  std::int32_t leader_epoch() const;
  std::int64_t log_start_offset() const { return log_->log_start(); }
  /// Returns the high watermark as this replica knows it.
  std::int64_t high_watermark() const;
  std::int64_t last_stable_offset() const { return log_->last_stable_offset(high_watermark()); }
  std::int64_t log_end_offset() const { return log_->log_end(); }
  const PartitionLog& log() const { return *log_; }
  Edit<PartitionLog> edit_log() { return log_.edit(); }
  /// Returns whether a fiber is inside this replica, and may change it without a new mark in the
  /// ChangeJournal.
  bool is_at_work() const {
    return mark_.is_being_edited() || tasks_.size() > 0 || log_->has_fibers();
  }

  /// Checks that a client's `leader_epoch` is current (KIP-320). With -1, only this replica's role
  /// is checked.
  /// Errors: NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH (the client's epoch is older),
  /// UNKNOWN_LEADER_EPOCH (it is newer).
  Outcome<> check_leader_epoch(std::int32_t leader_epoch, ReadFrom from = ReadFrom::leader) const;

  // --- producing (partition_produce.cc) ---

  /// Validates, timestamps and appends a produce request's batch for this partition. May suspend. A
  /// duplicate from an idempotent producer is not appended again, and gets the result of the
  /// original batch. A transactional batch needs a `guard` for a transaction that the coordinator
  /// has confirmed. `early` saves the check, if it was made for these bytes and the present rules.
  /// Errors: CORRUPT_MESSAGE, INVALID_RECORD, MESSAGE_TOO_LARGE, UNSUPPORTED_COMPRESSION_TYPE,
  /// NOT_ENOUGH_REPLICAS (acks is -1 and the ISR is too small, or an earlier batch must arrive
  /// first), NOT_LEADER_OR_FOLLOWER, KAFKA_STORAGE_ERROR, OUT_OF_ORDER_SEQUENCE_NUMBER,
  /// INVALID_PRODUCER_EPOCH, INVALID_TXN_STATE, RECORD_LIST_TOO_LARGE, INVALID_TIMESTAMP,
  /// THROTTLING_QUOTA_EXCEEDED (too many producers). On error, nothing is appended.
  Outcome<AppendedBatch> append(const protocol::Records& records, std::int16_t acks,
                                protocol::Version produce_version,
                                const TransactionGuard* guard = nullptr,
                                const CheckedBatch* early = nullptr);

  /// Appends a batch that this broker has made, without the checks and limits for client batches.
  /// Does not suspend.
  /// Errors: NOT_LEADER_OR_FOLLOWER, KAFKA_STORAGE_ERROR. Nothing was appended then.
  Outcome<AppendedBatch> append_own(const protocol::BatchView& batch);

  /// Suspends until the high watermark has passed the append (`acks` is -1), or until the append is
  /// durable on this broker (`acks` is 1).
  /// Errors: NOT_LEADER_OR_FOLLOWER (the leader epoch is over: outcome unknown),
  /// NOT_ENOUGH_REPLICAS_AFTER_APPEND, KAFKA_STORAGE_ERROR (the disk failed, or was full),
  /// REQUEST_TIMED_OUT.
  Outcome<> wait_committed(const CommitTicket& ticket, std::int16_t acks, Time deadline);

  /// Returns the name of the limit that refuses a new producer, if there is one.
  std::optional<std::string_view> full_producer_limit() const;

  // --- transactions (partition_transactions.cc); none of these suspends ---

  /// Errors: NOT_LEADER_OR_FOLLOWER, INVALID_PRODUCER_EPOCH, THROTTLING_QUOTA_EXCEEDED (too many
  /// aborted transactions).
  Outcome<TransactionGuard> take_guard(replication::ProducerId producer_id,
                                       std::int16_t epoch) const;
  /// Checks that a coordinator's confirmation, obtained after take_guard(), is still valid. Errors:
  /// CONCURRENT_TRANSACTIONS; as take_guard().
  Outcome<> check_guard(const TransactionGuard& guard) const;
  /// Appends the marker, unless the log has it already. Errors: NOT_LEADER_OR_FOLLOWER,
  /// INVALID_PRODUCER_EPOCH, TRANSACTION_COORDINATOR_FENCED, THROTTLING_QUOTA_EXCEEDED (too many
  /// producers), KAFKA_STORAGE_ERROR.
  Outcome<CommitTicket> append_marker(const replication::Marker& marker);

  // --- reading and repairing (partition_read.cc) ---

  /// Reads whole batches below the watermark, starting with the batch that holds `offset`. The
  /// result exceeds `max_bytes` only if `at_least_one` is set.
  /// Errors: NOT_LEADER_OR_FOLLOWER, OFFSET_OUT_OF_RANGE, OFFSET_NOT_AVAILABLE (a follower has not
  /// reached the offset), CORRUPT_MESSAGE (a batch is damaged, and no other replica has supplied a
  /// good copy yet; no byte of the batch is returned), KAFKA_STORAGE_ERROR.
  Outcome<PartitionRead> read(std::int64_t offset, std::size_t max_bytes, bool at_least_one,
                              ReadFrom from = ReadFrom::leader,
                              OnDamage on_damage = OnDamage::repair,
                              Reader reader = Reader::consumer);

  /// Reads for a follower, up to the end of what is written, and notes the follower's position.
  /// Call it as soon as the fetch arrives, before any wait: acknowledgements depend on it.
  /// Suspends: as a disk read does. If a batch is damaged, the response is an error and the repair
  /// runs in the background. Waiting for the repair would delay all partitions of the follower's
  /// fetch.
  ReplicaRead read_for_replica(const ReplicaFetch& fetch);

  /// These functions behave as in replication::Leader. A partition that this broker does not lead
  /// is never at rest. Any event that ends the rest wakes the watchers of followers.
  bool is_at_rest(const replication::FollowerFetch& fetch) const;
  void rested_until(const replication::FollowerFetch& fetch, Time at);

  /// A consumer has read up to `offset`, and its last records had `last_epoch`. Returns where this
  /// log diverges from what the consumer has read; nothing if it does not, or if the epoch is -1.
  /// Only leaders report divergence, because a follower may not have the records yet (KIP-320).
  std::optional<EpochEnd> diverging(std::int64_t offset, std::int32_t last_epoch) const;

  /// Estimates the bytes that a read at `offset` would find. Returns 0 only if there are none.
  std::size_t readable_bytes(std::int64_t offset, Reader reader) const;
  /// Records the high watermark and the log start that a response is sending to the follower.
  void note_bounds_sent(BrokerId follower, std::int64_t high_watermark, std::int64_t log_start);
  /// Returns whether a follower that has every record still needs a prompt response. This is the
  /// case if the log start has risen since the last response. It is also the case if the high
  /// watermark has risen and the follower has a rack, because consumers may then read from it
  /// (KIP-392). Call this function after the read, which may move the watermark.
  bool has_new_bounds_for(BrokerId follower) const;

  /// Finds the first record at or after `timestamp`. The special values are -1 (latest), -2
  /// (earliest), -3 (greatest timestamp) and -4 (local earliest).
  /// Errors: NOT_LEADER_OR_FOLLOWER, OFFSET_NOT_AVAILABLE (a new leader's watermark has not yet
  /// reached the old leader's watermark, KIP-207), KAFKA_STORAGE_ERROR, CORRUPT_MESSAGE.
  Outcome<OffsetAndTimestamp> find_offset(std::int64_t timestamp, ReadFrom from = ReadFrom::leader,
                                          Reader reader = Reader::consumer);

  /// Returns the largest known epoch up to `leader_epoch` and its end offset, or (-1, -1) if there
  /// is none (KIP-101, KIP-279).
  EpochEnd end_of_epoch(std::int32_t leader_epoch) const {
    return log_->end_offset_for_epoch(leader_epoch);
  }

  /// Returns the replica that a consumer in `rack` should read from (KIP-392), or nothing if the
  /// consumer should stay with this replica.
  std::optional<BrokerId> preferred_read_replica(std::string_view rack,
                                                 std::int64_t fetch_offset) const;

  Watchers& watchers() { return watchers_; }

  /// Calls PartitionLog::scrub(). Any damage found is repaired in the background. Suspends.
  Result<std::int64_t> scrub(std::int64_t offset, std::size_t bytes);
  /// A repair that PartitionHost::repair() has started reports its progress to this object.
  ReadRepair& repairs() { return repairs_; }

  // --- trimming (partition_trim.cc) and settings (partition.cc) ---

  /// Makes everything below `offset` unreadable here, durably; -1 means the watermark. Suspends.
  /// Errors: NOT_LEADER_OR_FOLLOWER, OFFSET_OUT_OF_RANGE (beyond the watermark),
  /// KAFKA_STORAGE_ERROR, POLICY_VIOLATION (the topic is only compacted).
  Outcome<Deletion> delete_records_before(std::int64_t offset);
  /// Suspends until every possible next leader has also deleted the records. Returns: the low
  /// watermark.
  /// Errors: NOT_LEADER_OR_FOLLOWER (the role has ended, and the outcome is unknown),
  /// REQUEST_TIMED_OUT (the deletion is still pending).
  Outcome<std::int64_t> wait_deleted(const Deletion& deletion, Time deadline);

  /// Applies retention, forgets producers that have been idle for `producer_age` and notes on the
  /// disk how far the log is durable.
  /// Suspends. Errors: as the disk.
  Result<> tidy(Duration producer_age);

  /// Changes the settings. Suspends if flush.messages goes down to 1: records that were
  /// acknowledged before their sync are synced first.
  Result<> configure(const TopicConfig& config);

  // --- compaction (partition_compact.cc) ---

  /// Returns whether the topic is compacted and the log's state allows compaction now.
  bool may_compact() const;
  Compactor compactor();
  /// Calls Compactor::run(). Any damage found is repaired in the background. Suspends.
  Result<> compact(const CompactorBudget& budget);
  const CompactionProgress& compaction_progress() const { return compaction_progress_; }

  // --- roles (partition_roles.cc); at most one of begin_*() and retire() is under way ---

  /// Ends the role at once; waiting requests get NOT_LEADER_OR_FOLLOWER.
  void end_role();
  /// Becomes the leader in `state.leader_epoch`, once the whole log and that epoch are durable.
  /// Suspends.
  /// Requires: this replica has no role, and `state.leader` is this broker. Errors: any disk error,
  /// which leaves the replica without a role.
  Result<> begin_leading(const replication::PartitionState& state);
  /// Follows state.leader. Requires: no role. Suspends. Errors: as the disk.
  Result<> begin_following(const replication::PartitionState& state);
  /// Applies newer metadata about the partition, its settings or the brokers, within the same
  /// leader epoch. Does not suspend.
  void learn(const replication::PartitionState& state, std::int32_t min_insync_replicas);
  /// Looks for followers that have fallen behind, if this replica leads. See
  /// PartitionHost::wants_tick.
  void tick();
  /// A follower has reported that it cannot write, in this leader epoch.
  void on_follower_cannot_write(const replication::FollowerFetch& follower,
                                std::int32_t leader_epoch);
  void on_isr_response(std::int32_t leader_epoch, const replication::IsrResponse& response);
  /// Ends the role and all work. When this returns the partition does not touch its files any more,
  /// so that they can be moved away. Suspends.
  void retire();
  bool is_retired() const { return retired_; }

  // --- following (partition_follow.cc): what a fetcher does ---

  /// Returns the earliest time for the next fetch from `leader`. `no_deadline` means that the
  /// fetcher must wait for PartitionHost::may_fetch().
  Time fetch_due(BrokerId leader) const;
  /// Returns whether the log is being truncated or reset. Its offsets are meaningless meanwhile.
  bool being_cut() const { return being_cut_; }
  /// Returns whether this replica follows `leader` and its next fetch is waiting for the local
  /// disk.
  bool waits_for_disk(BrokerId leader) const;
  /// Requires: fetch_due() has come.
  replication::FetchPosition fetch_position() const;
  /// Handles the leader's response: appends its records, or truncates the log in the background.
  /// Does not suspend.
  void fetched(const replication::FetchPosition& asked,
               const protocol::FetchResponse::Topic::Partition& response);
  /// Handles a fetch that got no response.
  void fetch_failed(const replication::FetchPosition& asked);
  /// Whether this replica is in the ISR, by the metadata that this broker knows.
  bool in_sync() const { return in_sync_; }
  /// Returns whether this replica is a follower that lacks committed records. Only such replicas
  /// are throttled. The leader waits for all other replicas, because they are in sync or soon will
  /// be.
  bool lacks_committed() const;

 private:
  struct Idle {};
  struct Bounds {
    std::int64_t high_watermark = -1;
    std::int64_t log_start = -1;
  };
  struct LeaderRole {
    replication::Leader rules;
    Time since;
    std::map<BrokerId, Bounds> sent;  // The bounds in the last response to each follower.
    // The value of times_purged() when each follower last had an empty log.
    std::map<BrokerId, std::uint64_t> empty_at_purge{};
  };

  // partition.cc
  void on_log_progress();
  void on_log_written();
  void note_extent();
  void plan_flush();
  replication::LeaderLog leader_log() const;
  replication::FollowerLog follower_log() const;
  void take(const replication::LeaderEffects& effects);
  void ask_for_tick();
  void wake_all();
  /// Call this when the leader's rules have heard from the controller.
  void end_outdated_rests();

  // partition_produce.cc
  bool has_capacity_for_producer() const { return !full_producer_limit(); }
  /// Reports that `limit` refuses a write to this partition, and returns the error for the client.
  ApiError refuse_for(std::string_view limit) const;
  Outcome<std::optional<AppendedBatch>> check_producer(const protocol::BatchView& batch,
                                                       protocol::Version produce_version);
  Outcome<> check_predecessors(const replication::ProducerBatch& batch,
                               protocol::Version produce_version);
  bool may_lack_first_batch() const;
  void note_taken_back();
  static ApiError append_failure(const Error& error);

  // partition_transactions.cc
  Outcome<> admit_to_transaction(const protocol::BatchView& batch,
                                 protocol::Version produce_version, const TransactionGuard* guard);

  // partition_read.cc
  template <class Read>
  std::invoke_result_t<Read> read_repaired(Read&& read);
  Outcome<PartitionRead> read_once(std::int64_t offset, std::size_t max_bytes, bool at_least_one,
                                   ReadFrom from, OnDamage on_damage, Reader reader);
  std::int64_t end_for(Reader reader) const;
  Outcome<OffsetAndTimestamp> find_offset_once(std::int64_t timestamp, ReadFrom from,
                                               Reader reader);
  ErrorCode check_replica(const ReplicaFetch& fetch) const;
  void note_fetch(const ReplicaFetch& fetch, replication::ReadOutcome outcome);
  std::int32_t epoch_at(std::int64_t offset) const;

  // partition_compact.cc
  bool is_being_copied() const;
  bool must_start_over(const replication::FollowerFetch& fetch, const std::vector<Slice>& batches);
  replication::FollowerStep mind_compaction(const replication::FollowerStep& step,
                                            std::int64_t leader_start,
                                            std::int64_t leader_watermark) const;

  // partition_follow.cc
  void store(FollowerRole& role, const protocol::FetchResponse::Topic::Partition& response);
  void note_stored();
  void note_watermark(std::int64_t watermark, bool was_cut);
  void follow_log_start(std::int64_t start);
  void cut(std::int64_t offset, bool start_over);
  Result<> cut_log(std::int64_t offset, bool start_over, std::int32_t epoch);
  void pause(FollowerRole& role);
  void tell_may_fetch();
  void tell_fetch_changed();

  // These members never change.
  PartitionHost& host_;
  const Uuid topic_id_;
  const TopicPartition topic_partition_;
  const std::string name_;
  // These members change, and exist only in memory.
  TopicConfig config_;
  bool configured_ = false;
  ChangeJournal::Mark mark_;
  MarkedPointer<PartitionLog> log_;
  Marked<std::variant<Idle, LeaderRole, FollowerRole>> role_{mark_};
  std::int64_t high_watermark_;   // The high watermark while the replica has no role.
  std::int64_t watched_start_;    // The log start when consumers were last woken.
  Time flush_due_ = no_deadline;  // The time when flush.ms requires the next sync.
  Condition flush_due_moved_;     // Wakes the single fiber that waits for `flush_due_`.
  bool in_sync_ = false;
  bool awaits_tick_ = false;
  bool failure_told_ = false;
  bool retired_ = false;
  bool trims_ = false;  // Whether follow_log_start() is running.
  /// The end offset of the last sync. It is ahead of the log's durable end while the
  /// `DurableExtent` is being written.
  std::int64_t synced_end_ = 0;
  bool being_cut_ = false;
  CompactionProgress compaction_progress_;
  Watchers watchers_;
  // Notified when the acknowledgeable end, the high watermark or a follower's log start has moved,
  // the ISR has changed, or a role or a repair has ended.
  Condition progress_;
  ReadRepair repairs_;
  Mutex changing_;   // This lock is held to begin a role or to truncate the log.
  Mutex trimming_;   // This lock is held to remove records or files, including removal by path.
  TaskGroup tasks_;  // This member is last, because its fibers use all members above.
};

}  // namespace faultline
