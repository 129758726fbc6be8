// Replicas manages all partitions of this broker, and keeps them consistent with the cluster's
// metadata.
//
// The metadata says which brokers host, lead and follow each partition. learn() only records that
// the metadata has changed. A fiber then compares the partitions that the change concerns
// (metadata/difference.h) with the local ones. Each partition has its own fiber for work that waits
// for the disk (creating a log, changing a role, removing a log), so that no partition waits for
// another. applied() says how much of the metadata has taken effect.
//
// A Partition receives records from the ReplicaFetcher of its leader (replica_fetcher.h). It
// submits ISR changes to the broker's single IsrUpdates object (isr_updates.h).
//
// The metadata is stale until it contains the registration of this incarnation. The broker does not
// lead, follow or delete anything based on stale metadata. Even current metadata may come from a
// backup, so a log that they lack is erased only if the inventory lists it (log_inventory.h).
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/controller/requests.h"
#include "broker/metadata/difference.h"
#include "broker/metadata/image.h"
#include "broker/protocol/outcome.h"
#include "broker/replica/isr_updates.h"
#include "broker/replica/partition.h"
#include "broker/replica/partition_directories.h"
#include "broker/replica/repair/peer_read.h"
#include "broker/replica/repair/scrubber.h"
#include "broker/replica/replica_fetcher.h"
#include "runtime/env.h"
#include "runtime/sync.h"

namespace faultline {

struct ReplicasConfig {
  BrokerId broker_id = replication::no_broker;
  TopicConfig topic_defaults;
  Duration disk_timeout{30s};
  Duration lag_time_max{30s};      // replica.lag.time.max.ms
  Duration fetch_wait_max{500ms};  // replica.fetch.wait.max.ms
  Duration fetch_backoff{200ms};   // The pause after a failed fetch (replica.fetch.backoff.ms).
  /// The timeout for a response, in addition to the wait. A leader may disappear without notice.
  Duration fetch_timeout{5s};
  std::int32_t fetch_bytes_max = 10 << 20;     // replica.fetch.response.max.bytes
  std::int32_t partition_bytes_max = 1 << 20;  // replica.fetch.max.bytes
  /// The initial value of follower.replication.throttled.rate.
  std::int64_t follower_bytes_per_second = CatchUpThrottle::no_limit;
  /// The initial value of leader.replication.throttled.rate.
  std::int64_t leader_bytes_per_second = CatchUpThrottle::no_limit;
  Duration scrub_interval = std::chrono::hours(7 * 24);  // log.scrub.interval.ms
  std::size_t partitions_max = SIZE_MAX;                 // max.partitions.per.broker
  std::size_t producers_max = SIZE_MAX;                  // max.producers.per.partition
  bool awaits_first_batches = true;                      // See OwnFeatures::defers_after_refusal.
  /// Returns the settings of a topic. Leave this empty if `topic_defaults` plus the topic's
  /// overrides are sufficient.
  std::function<TopicConfig(const metadata::ClusterImage&, std::string_view topic)> topic_config;
  /// Returns the history of the metadata that learn() has passed, and their last entry.
  std::function<std::pair<std::shared_ptr<const raft::Lineage>, raft::Position>()> history;
};

class Replicas {
 public:
  /// Opens and recovers every log in the directory. Suspends. Errors: disk errors. A damaged log is
  /// not an error.
  static Result<std::unique_ptr<Replicas>> open(Env& env, PartitionDirectories& directory,
                                                const ReplicasConfig& config, Peers peers);
  ~Replicas();
  Replicas(const Replicas&) = delete;
  Replicas& operator=(const Replicas&) = delete;

  /// The logs that may lack acknowledged records. Call begin_registration() for each registration
  /// to get them.
  struct Losses {
    std::vector<TopicIdPartition> damaged;
    /// The logs that lost only their tail, apparently to an interrupted write.
    std::vector<TopicIdPartition> torn;
    bool all_torn = false;  // True if the DurableExtents are incomplete.
  };
  const Losses& begin_registration();
  /// Returns the damaged logs as of the last begin_registration().
  const std::vector<TopicIdPartition>& damaged() const { return reported_.damaged; }
  /// Returns whether a log was closed for damage since the last begin_registration(). A new
  /// registration removes the broker from all in-sync sets and invalidates every earlier request.
  /// The log may be changed only after that.
  bool must_register() const { return must_register_; }

  /// Announces records that are about to be applied to `image`. A change that was not announced
  /// makes learn() compare all partitions. Does not suspend.
  void expect(const metadata::ClusterImage& image, std::span<const metadata::Record> records) {
    uncompared_.note(image, records);
  }
  /// Records that the metadata has changed. Keeps a reference to `image`, which must stay alive
  /// until the next learn() or this object's destruction. The image must not change during a
  /// non-suspending call. `self_epoch` is the broker epoch of this incarnation, or -1 before
  /// registration. Does not suspend.
  void learn(const metadata::ClusterImage& image, metadata::BrokerEpoch self_epoch);
  /// Returns the number of metadata records that have been applied.
  std::int64_t applied() const { return applied_; }
  /// Sets a listener that is called with applied() when that changes. It must not suspend.
  void on_applied(std::function<void(std::int64_t applied)> listener) {
    applied_listener_ = std::move(listener);
  }
  /// Suspends until applied() is at least `applied`. Errors: timed_out, cancelled.
  Result<> wait_applied(std::int64_t applied, Time deadline);
  /// Suspends until there are newer metadata, or a partition of an internal topic begins or ceases
  /// to lead. Errors: cancelled.
  Result<> wait_for_change() { return host_.changed.wait(); }
  BrokerId broker_id() const { return config_.broker_id; }
  /// Returns whether the metadata contain the registration of this incarnation. Older metadata may
  /// name this broker as the leader of partitions that it will not lead.
  bool is_registered() const;

  /// Returns a local replica, regardless of its role.
  /// Errors: UNKNOWN_TOPIC_OR_PARTITION, NOT_LEADER_OR_FOLLOWER (this broker has no replica),
  /// KAFKA_STORAGE_ERROR (the log cannot be opened).
  Outcome<std::shared_ptr<Partition>> partition(std::string_view topic, std::int32_t index) const;
  /// Errors: UNKNOWN_TOPIC_ID, and otherwise the same as above.
  Outcome<std::shared_ptr<Partition>> partition(const Uuid& topic, std::int32_t index) const;
  /// Returns all partitions that are not offline. The pointers are shared, so the caller may
  /// suspend while it iterates.
  std::vector<std::shared_ptr<Partition>> partitions() const;
  /// Calls `visit(partition)` for the same partitions, in the order of their ids, and
  /// copies nothing. `visit` must not suspend.
  template <class Visit>
  void for_each_partition(Visit&& visit) const {
    for (const auto& [id, slot] : slots_) {
      if (slot.partition != nullptr) visit(std::as_const(*slot.partition));
    }
  }
  /// Returns one of the same partitions, or nullptr.
  const Partition* find(const TopicIdPartition& id) const;
  /// Says which of them may have changed. The pointer is never null.
  std::shared_ptr<const ChangeJournal> journal() const { return host_.journal; }
  /// Returns whether a log is being created, opened or removed.
  bool is_changing_logs() const;
  /// Returns the partitions whose logs cannot be opened.
  std::vector<TopicIdPartition> offline() const;
  /// Returns the partitions whose logs were read and found damaged.
  std::vector<TopicIdPartition> refused() const;

  replication::RefusedBatches& refused_batches() { return host_.refused; }
  BatchChecker& batch_checker() { return host_.batches; }
  LimitRefusals& limit_refusals() { return host_.limit_refusals; }
  CatchUpThrottle& follower_throttle() { return follower_throttle_; }
  CatchUpThrottle& leader_throttle() { return leader_throttle_; }

  /// Returns where a partition's log ends, which is used to choose the longest log. Returns nothing
  /// if the log is not here or its disk has failed.
  std::optional<controller::LogState> log_state(const TopicIdPartition& id) const;

  /// Returns the failure of the first data directory, or of the last directory that accepts logs.
  /// After such a failure, this broker must stop leading and be restarted.
  const std::optional<Error>& disk_failure() const { return disk_failure_; }
  /// Sets a listener that is called on a disk_failure(), and when must_register() becomes true. It
  /// must not suspend.
  void on_failure(std::function<void()> listener) { failure_listener_ = std::move(listener); }

  /// Ends all roles permanently. Pending appends get NOT_LEADER_OR_FOLLOWER. Suspends.
  void resign();
  /// Calls resign(), then syncs and closes every log. Suspends. Errors: the first failure; the
  /// other logs are still closed.
  Result<> close();

 private:
  /// The state that the metadata require of one partition.
  struct Target {
    TopicPartition name;
    replication::PartitionState state;
    TopicConfig config;

    bool operator==(const Target&) const = default;
  };
  /// Describes the damage that keeps a log closed even though its disk works.
  struct Damage {
    /// An offset in the damaged segment. Unset if no part of the log is worth keeping.
    std::optional<std::int64_t> offset;
    controller::LogEnd former_end;           // The end of the log before it was damaged.
    std::int64_t committed_end = INT64_MAX;  // No record at or after this offset is committed.
    // Whether a disk read failed while the log was being opened. Such a failure may be transient.
    bool may_pass = false;
    int attempts = 0;  // The number of attempts to restore the log.
  };
  static constexpr controller::LogEnd unknown_end{INT32_MAX, INT64_MAX};
  /// Whether the controller knows that the log was closed.
  enum class Report : std::uint8_t { done, due, sent };
  /// A partition that is on this broker, or is being created or removed.
  struct Slot {
    std::shared_ptr<Partition>
        partition;  // Running requests share this pointer. It is null unless the log is open.
    std::shared_ptr<Partition>
        leaving;  // A partition being closed or removed. Older fibers may still write to its log.
    TopicPartition name;
    std::optional<Target> target;  // A partition without a target must be removed.
    /// True if the log could not be opened. Its files are kept. Only set_bad_log() changes this.
    bool bad_log = false;
    Error open_error;  // Why the log could not be opened.
    // This field is set if damaged content keeps the log from opening.
    std::optional<Damage> damage;
    /// The old end of a truncated or dropped log. Kept until the replica is in sync again.
    std::optional<controller::LogEnd> former_end;
    Report report = Report::done;
    /// The data directory is offline. The log is not touched until the broker restarts.
    bool offline = false;
    // These flags mirror the log's marker files (log_checkpoint.h).
    bool damaged = false;
    bool torn = false;
    bool salvaged = false;
    bool job_runs = false;
    std::uint64_t version = 0;        // The version of the target.
    std::int64_t broker_changes = 0;  // The value of broker_changes_ that the partition has learnt.
    std::int64_t compared_end = 0;    // The log's end when it was last compared.
    bool is_in_use = false;           // Whether the log had grown between the last two comparisons.
  };
  enum class Which : std::uint8_t { in_use, all };
  /// The settings of the topic that was compared last, so that its partitions share the work.
  struct KnownSettings {
    Uuid topic;
    std::int64_t applied = -1;  // The position of the image that they come from.
    TopicConfig config;
  };

  Replicas(Env& env, PartitionDirectories& directory, const ReplicasConfig& config, Peers peers);

  // replicas.cc
  Result<> open_logs();
  Result<> open_one(const TopicIdPartition& id, Slot& slot);
  void add_missing_logs();
  void set_bad_log(Slot& slot, bool is_bad);
  void withdraw(Slot& slot);
  Outcome<std::shared_ptr<Partition>> in_slot(const metadata::TopicImage& topic,
                                              std::int32_t index) const;
  void note_failure(Partition& partition);
  void tick_leaders();
  void repair(Partition& partition);
  std::vector<BrokerId> others_with(const TopicIdPartition& partition) const;

  // restore.cc
  static controller::LogEnd written_end_of(const PartitionLog& log);
  void close_damaged(Partition& partition, std::int64_t offset);
  void note_reports_done();
  Result<> restore(const TopicIdPartition& id, Slot& slot, const Target& target);
  DamagedLog::Source batches_of_others(const TopicIdPartition& id, const DamagedLog& log);
  Result<> rewrite_gaps(const TopicIdPartition& id, const DamagedLog& log,
                        const SegmentInspection& inspection, bool compacted);
  Result<PeerResponse> first_batch_of(replication::BrokerId other, const TopicIdPartition& id,
                                      std::int64_t offset);
  std::optional<std::int64_t> deleted_elsewhere(const TopicIdPartition& id, const Target& target,
                                                const DamagedLog& log,
                                                const SegmentInspection& inspection);
  bool all_others_lack(const TopicIdPartition& id, const Target& target, const DamagedLog& log,
                       std::int64_t offset);
  bool other_leads(const TopicIdPartition& id, const Slot& slot, const Target& target);
  Result<> disown(const TopicIdPartition& id, Slot& slot);
  Result<bool> take_back_stray(const TopicIdPartition& id, Slot& slot, const Target& target);
  void report_loss(Slot& slot);
  Result<> drop_damaged(const TopicIdPartition& id, Slot& slot);
  void forget_notes(Slot& slot);

  // offline_directories.cc
  void follow_directories();
  void take_offline(const TopicIdPartition& id, Slot& slot);

  // reconcile.cc
  void follow_metadata();
  void compare();
  bool compare_all(const std::vector<metadata::PartitionRange>& ranges, Which which);
  static bool has_grown(const Slot& slot);
  bool follow_image();
  void learn_brokers();
  std::optional<TopicIdPartition> first_to_compare(const TopicIdPartition& from) const;
  void compare_partition(const TopicIdPartition& id, KnownSettings& settings);
  void forget_unassigned_logs();
  void spawn_jobs();
  void forget_slot(const TopicIdPartition& id);
  TopicConfig settings_of(const std::string& topic) const;
  TopicConfig take_throttle_lists(const Uuid& topic, TopicConfig config);
  void set_target(const TopicIdPartition& id, Slot& slot, std::optional<Target> target);
  static bool carried_out(const Slot& slot);
  static bool hopeless(const Slot& slot);
  void start_job(const TopicIdPartition& id, Slot& slot);
  void work_on(const TopicIdPartition& id, std::int64_t since);
  void report_failed_step(const TopicIdPartition& id, const Slot& slot);
  Result<> step_in_turn(const TopicIdPartition& id, Slot& slot);
  Result<> step(const TopicIdPartition& id, Slot& slot);
  Result<> make(const TopicIdPartition& id, Slot& slot, const Target& target);
  Result<> remove(const TopicIdPartition& id, Slot& slot);
  Result<> release(const TopicIdPartition& id, Slot& slot, std::optional<EraseCause> cause);
  static void retire_leaving(Slot& slot);
  Result<> wait_for_other_target(const Slot& slot, Duration longest);
  void move_applied();
  ReplicaFetcher& fetcher_of(BrokerId leader);

  // These members never change.
  Env& env_;
  PartitionDirectories& directory_;
  const ReplicasConfig config_;
  const Peers peers_;
  // These members change, and exist only in memory.
  PartitionHost host_;
  /// The position of the metadata image from which host_ was last updated.
  std::int64_t brokers_as_of_ = 0;
  std::map<TopicIdPartition, Slot> slots_;
  std::size_t bad_logs_ = 0;  // The number of slots that have a bad log.
  std::set<TopicIdPartition> want_tick_;
  Losses reported_;
  /// The names of all named slots. This is a multiset because two data directories may hold the
  /// same name.
  std::multiset<TopicPartition> names_;
  /// Jobs that have no fiber yet, with their entries in under_way_.
  std::vector<std::pair<TopicIdPartition, std::int64_t>> new_jobs_;
  // Creating or removing a directory takes several syncs. Thousands at once would delay the syncs
  // of records and metadata.
  Semaphore directory_changes_{12};
  const metadata::ClusterImage* image_ = nullptr;
  metadata::BrokerEpoch self_epoch_ = metadata::no_broker_epoch;
  metadata::BrokerEpoch epoch_before_report_ = metadata::no_broker_epoch;
  bool must_register_ = false;
  bool has_checked_inventory_ = false;
  std::int64_t compared_ = 0;        // The number of metadata records that have been compared.
  std::int64_t broker_changes_ = 0;  // How often host_.brokers has changed.
  /// The value of compared_ at the start of each running job.
  std::multiset<std::int64_t> under_way_;
  std::int64_t applied_ = 0;
  std::optional<Error> disk_failure_;
  std::function<void(std::int64_t applied)> applied_listener_;
  std::function<void()> failure_listener_;
  Event news_;
  Condition applied_moved_;
  Condition slots_changed_;  // Signals that a name is free again, or that a target has changed.
  CatchUpThrottle follower_throttle_;
  CatchUpThrottle leader_throttle_;
  IsrUpdates isr_updates_;
  Scrubber scrubber_;
  std::map<BrokerId, std::unique_ptr<ReplicaFetcher>> fetchers_;
  metadata::Difference uncompared_;
  /// The registration under which all partitions have been compared.
  metadata::BrokerEpoch compared_epoch_ = metadata::no_broker_epoch;
  /// The partitions whose job has ended short of the target. Each comparison tries them again.
  std::set<TopicIdPartition> stuck_;
  // A new leader saves its epoch. Thousands of idle ones at once would delay the partitions in use.
  Semaphore idle_takeovers_{16};
  TaskGroup jobs_;
  TaskGroup tasks_;  // This member is declared last, because its fibers use all other members.
};

}  // namespace faultline
