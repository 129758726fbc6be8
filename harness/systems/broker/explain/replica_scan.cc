#include "harness/systems/broker/explain/replica_scan.h"

#include <algorithm>
#include <memory>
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

  auto known = known_.begin();
  for (const std::shared_ptr<Partition>& replica : broker.replicas().partitions()) {
    const TopicIdPartition id = replica->id();
    if (known == known_.end() || known->id != id) {
      known =
          known_.erase(known, std::ranges::lower_bound(known, known_.end(), id, {}, &Known::id));
      if (known == known_.end() || known->id != id) known = known_.insert(known, {id});
    }
    const ReplicaPosition position = scanned_position(*replica);
    if (known->position != position) {
      known->position = position;
      changes_.replicas.push_back({replica.get(), position});
    }
    ++known;
  }
  known_.erase(known, known_.end());
  return changes_;
}

void ReplicaScan::revisit(const TopicIdPartition& id) {
  const auto known = std::ranges::lower_bound(known_, id, {}, &Known::id);
  if (known != known_.end() && known->id == id) known->position.reset();
}

void ReplicaScan::forget() {
  known_.clear();
  quorum_.reset();
}

}  // namespace faultline::harness
