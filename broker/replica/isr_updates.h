// `IsrUpdates` sends the ISR changes that partition leaders propose to the controller. All pending
// proposals go into one AlterPartition request, and only one request is in flight at a time.
//
// The leader's rules decide what follows from a response (broker/replica/replication/isr.h); this
// class only classifies the response. If no response arrives, the controller may still have
// decided. So the proposal is sent again unchanged; its partition epoch ensures that a second copy
// has no effect.
#pragma once

#include <cstdint>
#include <map>
#include <memory>

#include "broker/metadata/records.h"
#include "broker/replica/partition.h"
#include "broker/replica/peers.h"
#include "runtime/env.h"
#include "runtime/sync.h"

namespace faultline {

class IsrUpdates {
 public:
  IsrUpdates(Env& env, const Peers& peers, BrokerId self) : env_(env), peers_(peers), self_(self) {}

  /// Does not suspend. A newer proposal replaces an older proposal for the same partition.
  void submit(Partition& partition, const replication::IsrProposal& proposal);
  /// Sets the broker epoch to send with proposals. Nothing is sent while the epoch is -1.
  void set_broker_epoch(metadata::BrokerEpoch epoch);
  /// Sends what is pending until cancelled.
  void run();

 private:
  struct Pending {
    std::weak_ptr<Partition> partition;
    replication::IsrProposal proposal;
  };
  using Batch = std::map<TopicIdPartition, Pending>;

  Batch take_batch(TopicIdPartition& from);
  protocol::AlterPartitionRequest request_for(const Batch& batch) const;
  bool take_in(const Batch& batch, const protocol::AlterPartitionResponse& response, bool repeated);

  // These members never change.
  Env& env_;
  const Peers& peers_;
  const BrokerId self_;
  // These members change, and exist only in memory.
  metadata::BrokerEpoch broker_epoch_ = metadata::no_broker_epoch;
  Batch pending_;
  Event news_;
};

}  // namespace faultline
