#include "harness/systems/broker/explain/replica_scan.h"

#include <iterator>
#include <utility>

namespace faultline::harness {
namespace {

ReplicaPosition scanned_position(const Partition& replica) {
  const bool leads = replica.leads();
  const bool follows = !leads && replica.following() != nullptr;
  const PartitionLog& log = replica.log();
  return {.end = log.log_end(),
          .durable = log.durable_end(),
          .watermark = replica.high_watermark(),
          .epoch = replica.leader_epoch(),
          .leads = leads,
          .aborts = static_cast<std::int64_t>(log.producers().transactions().aborted_count()),
          .start = log.log_start(),
          .follows = follows,
          .epochs = log.epoch_starts().size()};
}

}  // namespace

const ReplicaScan::Changes& ReplicaScan::scan(Broker& broker) {
  const raft::Core& core = broker.quorum().core();
  const QuorumPosition quorum{core.term(),          core.log().last(),   core.log().base().index,
                              core.durable_index(), core.commit_index(), core.voters().size(),
                              core.is_voter(),      core.leads()};
  changes_.has_quorum_changed = std::exchange(quorum_, quorum) != quorum;
  changes_.replicas.clear();
  if (!broker.config().has_broker_role()) return changes_;

  const Replicas& replicas = broker.replicas();
  const ChangedReplicas::Taken& taken = changed_.take(replicas);
  if (taken.is_complete)
    std::erase_if(known_, [&](const auto& known) { return replicas.find(known.first) == nullptr; });
  auto next = known_.begin();
  for (const Partition* const replica : taken.replicas) {
    const ReplicaPosition position = scanned_position(*replica);
    const auto known = known_.try_emplace(next, replica->id());
    next = std::next(known);
    if (std::exchange(known->second, position) != position)
      changes_.replicas.push_back({replica, position});
  }
  return changes_;
}

void ReplicaScan::revisit(const TopicIdPartition& id) {
  if (known_.erase(id) > 0) changed_.revisit(id);
}

void ReplicaScan::forget() {
  changed_.forget();
  known_.clear();
  quorum_.reset();
}

}  // namespace faultline::harness
