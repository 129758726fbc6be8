// ReplicaFetcher: fetches from one leader for all partitions that this broker follows there. One request at a time.
//
// A request asks for every partition whose log is ready for more, and waits at the leader until there is something, so that an
// idle pair of brokers exchanges two requests a second, however many partitions they share. The fetcher appends the response to
// all logs at once, and then waits for their syncs together. A log whose sync is slower than the others, or that has to be cut
// first, does not delay them for long: the next request leaves it out, and does not wait at the leader, so that the log can join
// again soon.
//
// Responses have a limited size. Partitions in sync come first, since producers wait for them; among equals, those that got
// nothing last time. On a slow network the fetcher asks for smaller responses, until they arrive in time.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "broker/metadata/records.h"
#include "broker/replica/catch_up_throttle.h"
#include "broker/replica/partition.h"
#include "broker/replica/peers.h"
#include "runtime/env.h"
#include "runtime/sync.h"

namespace faultline {

struct FetcherConfig {
  BrokerId self = replication::no_broker;
  Duration wait_max{};  // at the leader, for something to come
  Duration timeout{};   // for a response, on top of it
  std::int32_t bytes_max = 0;
  std::int32_t partition_bytes_max = 0;
};

class ReplicaFetcher {
 public:
  ReplicaFetcher(Env& env, const Peers& peers, const FetcherConfig& config, BrokerId leader, CatchUpThrottle& throttle);

  /// The partition follows this leader now, or may be fetched again. Does not suspend.
  void add(Partition& partition);
  void set_broker_epoch(metadata::BrokerEpoch epoch) {
    if (std::exchange(broker_epoch_, epoch) != epoch) news_.set();
  }
  /// Fetches until cancelled.
  void run();

 private:
  struct Asked {
    std::shared_ptr<Partition> partition;
    replication::FetchPosition position;
  };
  struct Round {
    protocol::FetchRequest request;
    std::map<TopicIdPartition, Asked> asked;
    Time next_due = no_deadline;  // of those that were left out
  };

  Round gather();
  void ask_for_less();
  void ask_for_more();
  void add_to(Round& round, const TopicIdPartition& id, const std::shared_ptr<Partition>& partition, Time now);
  Result<> wait_for_logs();
  bool any_busy() const;
  void take_in(Round& round, const protocol::FetchResponse& response);

  // Constant after construction.
  Env& env_;
  const Peers& peers_;
  const FetcherConfig config_;
  const BrokerId leader_;
  CatchUpThrottle& throttle_;
  // Volatile.
  metadata::BrokerEpoch broker_epoch_ = metadata::no_broker_epoch;
  std::map<TopicIdPartition, std::shared_ptr<Partition>> partitions_;
  std::array<TopicIdPartition, 2> start_at_;  // whose turn it is to be first, of those that are not in sync and of those that are
  bool late_first_ = false;                   // those that are not in sync: the others have taken all of the last response
  std::int32_t bytes_max_;                    // of the next response
  const Round* waiting_ = nullptr;            // the round that may be in a long poll at the leader, until it is interrupted
  Event news_;
};

}  // namespace faultline
