// FollowerProgress: what a leader knows of one follower, from that follower's fetches alone.
//
// A follower appends, syncs, and only then fetches, so its fetch offset is both its log end and its
// durable end. It is caught up now if it fetches from the leader's current log end. It was caught
// up at the time of its previous fetch if it has reached the leader's log end of that time. Without
// this second rule, a follower would never be in sync under a steady load of small writes, because
// the leader's log grows between any two fetches.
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
  /// Returns a follower's initial state after an election. ISR members count as caught up until the
  /// maximum lag time has passed. Other followers must fetch first.
  static FollowerProgress at_election(bool in_sync, Time now);

  /// Records a fetch that was served while the leader's log ended at `leader_end`.
  void fetched(const FollowerFetch& fetch, std::int64_t leader_end, Time now);
  /// Returns whether `fetch` is the same as the last fetch.
  bool is_repeated_by(const FollowerFetch& fetch) const;
  /// Records that the follower repeated its last fetch, most recently at time `at`, while the
  /// leader's log ended at the fetch offset.
  void was_caught_up(Time at);

  /// Records that the follower cannot write. Until its next fetch, no lag is tolerated: the
  /// follower counts as caught up only while it has the whole log.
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
  // The time of the previous fetch, and the leader's log end at that time.
  std::optional<Time> fetched_at_;
  std::int64_t leader_end_then_ = -1;
};

}  // namespace faultline::replication
