// FollowerProgress: what a leader knows of one follower, from that follower's fetches alone.
//
// A follower appends, syncs, and only then fetches, so its fetch offset is both its log end and its
// durable end. It counts as caught up if it asks for the leader's current end. If it asks for the
// end that the leader had at its previous fetch, it was caught up *at that time*. Without this
// second rule, a follower under a steady load of small writes would never be in sync, because the
// leader always has a little more by the time the follower asks.
//
// Source: Kafka's Replica.updateFetchState; KIP-903 for the broker epoch.
#pragma once

#include <cstdint>
#include <optional>

#include "base/time.h"
#include "broker/replica/replication/partition_state.h"

namespace faultline::replication {

/// A follower's fetch, as far as replication is concerned.
struct FollowerFetch {
  BrokerId replica = no_broker;
  std::int64_t broker_epoch = unknown_broker_epoch;
  std::int64_t fetch_offset = 0;
  std::int64_t log_start = 0;
};

class FollowerProgress {
 public:
  /// Returns the state at an election. ISR members count as caught up for one lag time. Other
  /// followers must fetch first.
  static FollowerProgress at_election(bool in_sync, Time now);

  /// Records a fetch that was served while the leader's log ended at `leader_end`.
  void fetched(const FollowerFetch& fetch, std::int64_t leader_end, Time now);
  /// Returns whether `fetch` is the same as the last fetch.
  bool is_repeated_by(const FollowerFetch& fetch) const;
  /// Records that the follower repeated its last fetch, most recently at time `at`, while the
  /// leader's log ended at the fetch offset.
  void was_caught_up(Time at);

  /// Records that the follower cannot write. Until its next fetch the follower gets no lag time, so
  /// it counts as caught up only while it has the whole log.
  void cannot_write();

  /// Returns the follower's durable log end, or nothing before its first fetch from this leader.
  std::optional<std::int64_t> log_end() const { return log_end_; }
  std::optional<std::int64_t> log_start() const { return log_start_; }
  std::optional<std::int64_t> broker_epoch() const { return broker_epoch_; }
  std::optional<Time> caught_up_at() const { return caught_up_at_; }
  bool caught_up(std::int64_t leader_end, Time now, Duration lag_time_max) const;

 private:
  std::optional<std::int64_t> log_end_;
  std::optional<std::int64_t> log_start_;
  std::optional<std::int64_t> broker_epoch_;
  std::optional<Time> caught_up_at_;
  // These describe the previous fetch.
  std::optional<Time> fetched_at_;
  std::int64_t leader_end_then_ = -1;
};

}  // namespace faultline::replication
