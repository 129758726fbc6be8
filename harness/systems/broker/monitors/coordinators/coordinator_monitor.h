// CoordinatorMonitor shows each step of one broker's coordinators to the rules of
// checkers/invariants/group_steps.h and checkers/invariants/transaction_steps.h.
#pragma once

#include "broker/coordinator/shard.h"
#include "broker/node/broker.h"
#include "checkers/invariants/group_steps.h"
#include "checkers/invariants/transaction_steps.h"
#include "harness/systems/broker/monitors/abstract_states.h"
#include "harness/systems/broker/monitors/coordinators/answer_monitor.h"
#include "harness/systems/broker/monitors/coordinators/share_monitor.h"
#include "harness/systems/broker/monitors/each_process.h"

namespace faultline::harness {

class CoordinatorMonitor {
 public:
  static constexpr bool needs_broker_role = true;

  /// Requires: the broker takes no step after this object is destroyed.
  CoordinatorMonitor(WatchedCluster& cluster, const BrokerHost& host, Broker& broker,
                     EachProcess<AnswerMonitor>& answers, ShareHandovers& handovers,
                     AbstractStates& states);
  CoordinatorMonitor(const CoordinatorMonitor&) = delete;
  CoordinatorMonitor& operator=(const CoordinatorMonitor&) = delete;

 private:
  template <class Watch>
  struct Watched {
    std::weak_ptr<coordinator::Shard> shard;
    std::map<std::string, Watch> by_key;

    /// Returns whether this is the first step of the shard. If so, forgets its predecessor.
    bool begins(coordinator::Shard& current);
  };

  void group_stepped(coordinator::Shard& shard, const coordinator::Step& step);
  void observe_group(coordinator::Shard& shard, const coordinator::Step& step,
                     const std::string& id);
  void transaction_stepped(coordinator::Shard& shard, const coordinator::Step& step);

  BrokerState& state_;
  const Broker& broker_;
  AnswerMonitor& answers_;
  AbstractStates& states_;
  ShareMonitor shares_;
  // The keys are the indexes of the shards' partitions.
  std::map<std::int32_t, Watched<checkers::GroupWatch>> groups_;
  std::map<std::int32_t, Watched<checkers::TransactionalIdWatch>> transactions_;
  /// The last state of each transactional id, if its markers were due.
  std::map<std::string, transaction::Transaction> prepared_;
};

}  // namespace faultline::harness
