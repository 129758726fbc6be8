// ReplicaFetcher fetches all partitions that this broker replicates from one leader. It sends one
// request at a time.
//
// Each request covers every partition whose log can accept records, and long-polls at the leader.
// An idle pair of brokers therefore exchanges two requests per second, however many partitions they
// share. The fetcher appends the response to all logs and waits for their syncs together. If a log
// syncs slowly or needs truncation, the next request omits it. That request uses a short wait, so
// the log can rejoin soon.
//
// The requests form a fetch session (KIP-227), so idle partitions cost nothing. A partition is *at
// rest* once a request has listed it and the response has omitted it. Later requests omit it until
// the leader reports it again or its local log or role changes. The leader assumes that an omitted
// partition is still at its last position, so every changed partition must be listed again or
// removed from the session. Any failure starts a new session.
//
// After a failover, thousands of idle partitions get a new leader, and a request that named them
// all would keep the producers of the others waiting. So such *newcomers* queue until the leader
// has served them once, and each request takes only a part of the queue.
//
// Responses have a limited size. In-sync partitions come first, since producers wait for them.
// Within each class, partitions that got nothing last time come first. On a slow network the
// fetcher asks for smaller responses, until they arrive in time.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "broker/fetch_cache/session_cache.h"
#include "broker/metadata/records.h"
#include "broker/replica/catch_up_throttle.h"
#include "broker/replica/partition.h"
#include "broker/replica/peers.h"
#include "runtime/env.h"
#include "runtime/sync.h"

namespace faultline {

struct FetcherConfig {
  BrokerId self = replication::no_broker;
  Duration wait_max{};  // The time for which a request waits at the leader for new data.
  Duration timeout{};   // The time to wait for a response, in addition to wait_max.
  std::int32_t bytes_max = 0;
  std::int32_t partition_bytes_max = 0;
};

class ReplicaFetcher {
 public:
  ReplicaFetcher(Env& env, const Peers& peers, const FetcherConfig& config, BrokerId leader,
                 CatchUpThrottle& throttle);

  /// Adds a partition that now follows this leader, or that may be fetched again. Does not suspend.
  void add(Partition& partition);
  /// Call this when an added partition has begun to follow. One that is not in use is a newcomer.
  void note_new_role(const TopicIdPartition& id, bool is_in_use);
  /// Call this when the partition's fetch state may have changed. The next request lists the
  /// partition or removes it from the session.
  void look_at(const Partition& partition);
  /// The next request tells the leader that this broker cannot write the partition. That request
  /// may be lost, so call this after each failed attempt. Does not suspend.
  void report_unwritable(const TopicIdPartition& id, std::int32_t leader_epoch);
  void set_broker_epoch(metadata::BrokerEpoch epoch) {
    if (std::exchange(broker_epoch_, epoch) != epoch) news_.set();
  }
  /// Fetches until cancelled.
  void run();

 private:
  /// The state of a partition in the leader's fetch session.
  struct Asked {
    std::shared_ptr<Partition> partition;
    replication::FetchPosition position;
    std::int64_t log_start = 0;
  };
  /// The bounds of the leader's log. They are unchanged if a response omits the partition.
  struct Bounds {
    std::int64_t high_watermark = 0;
    std::int64_t log_start = 0;
  };
  struct Round {
    protocol::FetchRequest request;
    std::set<TopicIdPartition> named;
    Time next_due = no_deadline;  // The earliest time at which an omitted partition is due.
  };

  Round gather();
  std::vector<TopicIdPartition> queue_newcomers(Time now);
  void admit_newcomers(Time now);
  void ask_for_less();
  void ask_for_more();
  void add_to(Round& round, const TopicIdPartition& id, const std::shared_ptr<Partition>& partition,
              Time now);
  void forget(Round& round, const TopicIdPartition& id);
  Result<> wait_for_logs();
  bool any_busy() const;
  void take_in(Round& round, const protocol::FetchResponse& response);
  void take_in_omitted(const TopicIdPartition& id);
  void take_in_failure(const Result<protocol::FetchResponse>& response);
  void end_session();

  // These members never change.
  Env& env_;
  const Peers& peers_;
  const FetcherConfig config_;
  const BrokerId leader_;
  CatchUpThrottle& throttle_;
  // These members change, and exist only in memory.
  metadata::BrokerEpoch broker_epoch_ = metadata::no_broker_epoch;
  // Each partition is in one of these three maps. The next request considers only active ones.
  std::map<TopicIdPartition, std::shared_ptr<Partition>> active_;
  std::map<TopicIdPartition, std::shared_ptr<Partition>> at_rest_;
  std::map<TopicIdPartition, std::shared_ptr<Partition>> queued_;
  /// The order of the queue, by the time from which a partition may be fetched. An entry whose
  /// partition has left the queue is skipped.
  std::multimap<Time, TopicIdPartition> turns_;
  std::set<TopicIdPartition> newcomers_;  // These are active or queued.
  /// A request with the opening epoch closes the session with this id.
  std::int32_t session_id_ = fetch_cache::no_session;
  /// The session epoch of the next request.
  std::int32_t session_epoch_ = fetch_cache::opening_epoch;
  metadata::BrokerEpoch session_broker_epoch_ = metadata::no_broker_epoch;
  /// Partitions to report in the next request, with their leader epochs.
  std::map<TopicIdPartition, std::int32_t> unwritable_;
  std::map<TopicIdPartition, Asked> asked_;
  /// Bounds of the partitions in asked_ whose last response was not an error.
  std::map<TopicIdPartition, Bounds> bounds_;
  /// The partition that comes first in the next request: [0] among those out of sync, [1] among
  /// those in sync.
  std::array<TopicIdPartition, 2> start_at_;
  /// Whether out-of-sync partitions come first, because in-sync partitions filled the last
  /// response.
  bool late_first_ = false;
  std::int32_t bytes_max_;  // The size limit of the next response.
  /// True if the request may be in a long poll at the leader and has not been interrupted.
  bool waiting_ = false;
  Event news_;
};

}  // namespace faultline
