// Leader: the rules of the replica that leads a partition. They decide where the high watermark is,
// which replicas should be in sync, and which produce requests are done. Leader has no log: its
// driver reports the log's offsets.
//
// The high watermark is the minimum of the leader's own *durable* end and the log ends of two kinds
// of follower: members of the maximal ISR (isr.h), and caught-up followers that may join the ISR.
// Without the second kind, a joining follower might never reach the watermark. The watermark never
// decreases, and advances only while the committed ISR has its minimum size. Every record below it
// is therefore on the disks of all replicas that the controller could elect.
//
// Each leader epoch has its own Leader object. When the metadata names a new epoch, the driver
// creates a new object, even if the same broker leads. Produce requests that were waiting in the
// old epoch get NOT_LEADER_OR_FOLLOWER, because it is unknown whether their records will be
// committed.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>

#include "base/time.h"
#include "broker/replica/replication/follower_progress.h"
#include "broker/replica/replication/isr.h"
#include "broker/replica/replication/partition_state.h"

namespace faultline::replication {

struct LeaderConfig {
  BrokerId self = no_broker;
  std::int32_t min_insync_replicas = 1;
  Duration lag_time_max = std::chrono::seconds(30);  // replica.lag.time.max.ms
};

/// The offsets of the leader's log. If flush.messages is above 1, `durable_end` also covers records
/// that are written but not yet synced.
struct LeaderLog {
  std::int64_t start = 0;
  std::int64_t durable_end = 0;
  std::int64_t end = 0;  // Followers can read up to this offset.
};

/// Whether the records for a fetch could be read. A failed read tells nothing about the follower.
enum class ReadOutcome : std::uint8_t { done, failed };

/// The driver's tasks after a step. It first wakes the requests that wait for the watermark or the
/// ISR, and then sends the proposal.
struct LeaderEffects {
  bool watermark_moved = false;
  /// Whether the committed ISR has changed. If so, waiting requests must check again.
  bool isr_changed = false;
  std::optional<IsrProposal> propose;  // An AlterPartition request to send.
};

enum class Completion : std::uint8_t {
  waiting,
  done,
  not_enough_replicas_after_append,
  not_leader_or_follower
};

class Leader {
 public:
  /// Requires: the log has durably recorded the epoch at `epoch_start`. `brokers` outlives this
  /// object and is updated before learned() is called.
  Leader(const LeaderConfig& config, const PartitionState& committed, const BrokerStatuses& brokers,
         std::int64_t epoch_start, std::int64_t high_watermark, const LeaderLog& log, Time now);

  // --- inputs ---

  /// Returns whether to serve a fetch. If false, the sender is not a replica or is an earlier
  /// incarnation, and gets NOT_LEADER_OR_FOLLOWER.
  bool knows(const FollowerFetch& fetch) const;
  /// Reports that a follower's fetch was served. Do not call this function for a diverging fetch.
  /// Requires: knows(fetch).
  LeaderEffects fetched(const FollowerFetch& fetch, ReadOutcome read, const LeaderLog& log,
                        Time now);
  /// Returns whether serving this fetch again would change only the time at which the follower was
  /// caught up. A fetch session does not read such a partition (KIP-227).
  bool is_at_rest(const FollowerFetch& fetch) const;
  /// Returns whether the follower's last fetch is at rest. That holds if the follower has the whole
  /// log, the whole log is committed, and the follower is in the ISR or cannot be proposed for it
  /// now. learned() and on_response() may end the rest although the log stays the same.
  bool may_rest(BrokerId follower) const;
  /// Records that the follower kept repeating `fetch` until time `at`, while is_at_rest(fetch) was
  /// true. Call this before reporting that the log end has moved. Otherwise a follower of an idle
  /// partition would seem to lag at the first write.
  void rested_until(const FollowerFetch& fetch, Time at);
  /// Reports that a follower cannot write. The follower leaves the ISR if it lacks records.
  /// Requires: `follower` follows this partition.
  LeaderEffects cannot_write(BrokerId follower, Time now);
  /// Reports that records were appended or have become durable.
  LeaderEffects log_moved(const LeaderLog& log, Time now);
  /// Proposes to remove lagging followers from the ISR. Call this function several times per lag
  /// time.
  LeaderEffects tick(Time now);
  LeaderEffects on_response(const IsrResponse& response, Time now);
  /// Applies newer metadata about the partition (same leader epoch), its settings, or brokers. The
  /// state and the settings must be from the same moment.
  LeaderEffects learned(const PartitionState& state, std::int32_t min_insync_replicas, Time now);

  // --- queries ---

  /// Returns whether tick() could do anything, now or later, before the next other input. It
  /// cannot if all replicas are in sync and have the whole log, and the whole log is committed.
  bool needs_ticks() const;
  std::int32_t leader_epoch() const { return isr_.committed().leader_epoch; }
  std::int64_t high_watermark() const { return high_watermark_; }
  const Isr& isr() const { return isr_; }

  /// Returns whether the committed ISR has its minimum size. If not, an append with acks=all gets
  /// NOT_ENOUGH_REPLICAS.
  bool enough_replicas() const;
  /// Returns the status of an acks=all append that was made in `leader_epoch` and ends at
  /// `end_offset`.
  Completion completion_of(std::int32_t leader_epoch, std::int64_t end_offset) const;
  /// ListOffsets(latest) returns OFFSET_NOT_AVAILABLE until the watermark has reached this epoch's
  /// start (KIP-207). Before that, the watermark may be lower than an offset that the previous
  /// leader returned.
  bool latest_offset_known() const { return high_watermark_ >= epoch_start_; }
  const std::map<BrokerId, FollowerProgress>& followers() const { return followers_; }
  /// Returns the lowest log start of all possible next leaders, so no record below it can reappear
  /// after an election. These are this replica, the maximal ISR, the replicas that could soon join
  /// the ISR, and the possible ELR members. Returns nullopt until all such followers have fetched.
  /// Source: Kafka's Partition.lowWatermarkIfLeader, which takes the live replicas.
  std::optional<std::int64_t> low_watermark() const;

  /// Ends the process if the state is impossible. Tests and simulated runs call this after every
  /// step.
  void check_invariants() const;

 private:
  /// The minimum ISR size that the controller reported when it accepted a proposal. It may be newer
  /// than this broker's metadata.
  struct ToldMinimum {
    std::int32_t min_insync_replicas = 0;
    /// The partition epoch of that response. Metadata of this epoch or later includes the minimum.
    std::int32_t partition_epoch = 0;
  };
  bool learn_minimum(const PartitionState& state, std::int32_t min_insync_replicas);

  std::int32_t minimum() const { return std::max(min_insync_replicas_, told_.min_insync_replicas); }
  bool may_join(BrokerId id, const FollowerProgress& progress) const;
  bool has_log_start(const FollowerProgress& progress) const;
  bool lags(BrokerId id, Time now) const;
  /// Returns whether the replica should be in the ISR.
  bool belongs(BrokerId id, Time now) const;
  IsrMember member(BrokerId id) const;
  void forget_old_incarnations(Time now);
  bool advance_watermark(Time now);
  std::optional<IsrProposal> propose_change(Time now);
  LeaderEffects settle(Time now);

  // These members never change.
  const LeaderConfig config_;
  const BrokerStatuses& brokers_;
  const std::int64_t epoch_start_;
  // These members change, and exist only in memory.
  std::int32_t min_insync_replicas_;  // The minimum according to this broker's metadata.
  std::int32_t learned_epoch_;        // The partition epoch according to this broker's metadata.
  ToldMinimum told_;
  LeaderLog log_;
  Isr isr_;
  std::int64_t high_watermark_;  // The high watermark never decreases.
  std::map<BrokerId, FollowerProgress> followers_;
};

}  // namespace faultline::replication
