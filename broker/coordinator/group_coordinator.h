// GroupCoordinator: the groups of one broker. It has a GroupMachine (broker/coordinator/group/group_machine.h) for each partition
// of __consumer_offsets that the broker leads, and the memory that they share.
#pragma once

#include "broker/config/broker_config.h"
#include "broker/coordinator/group/memory.h"
#include "broker/coordinator/shards.h"

namespace faultline::coordinator {

class GroupCoordinator {
 public:
  /// `config` outlives this.
  GroupCoordinator(const CoordinatorHost& host, const BrokerConfig& config);

  /// Errors: cancelled.
  Result<> run() { return shards_.run(); }
  Shards& shards() { return shards_; }

 private:
  group::GroupMemory memory_;
  Shards shards_;
};

}  // namespace faultline::coordinator
