// The model's minimal controller, which handles elections, fencing, incarnations and
// AlterPartition.
#include <algorithm>

#include "broker/catalog/bugs.h"
#include "cluster_model.h"

namespace faultline::replication::model {

void Cluster::publish() {
  ++truth_.version;
  for (BrokerId id = 0; id < options_.replicas; ++id) network_.push_back(News{id, truth_});
}

void Cluster::change_leader(BrokerId leader) {
  PartitionState& partition = truth_.partition;
  if (partition.leader == leader) return;
  partition.leader = leader;
  ++partition.leader_epoch;
  ++partition.partition_epoch;
}

// Starts a new epoch with the same leader, as happens at the end of a reassignment.
void Cluster::renew_epoch() {
  if (truth_.partition.leader == no_broker) return;
  ++truth_.partition.leader_epoch;
  ++truth_.partition.partition_epoch;
  publish();
}

void Cluster::elect_if_needed() {
  PartitionState& partition = truth_.partition;
  if (partition.leader != no_broker) return;
  const auto electable = [&](const BrokerIds& from) {
    const auto found = std::find_if(from.begin(), from.end(),
                                    [&](BrokerId id) { return !truth_.brokers[id].fenced; });
    return found == from.end() ? no_broker : *found;
  };
  BrokerId chosen = electable(partition.isr);
  if (chosen == no_broker && options_.unclean_election) {
    chosen = electable(partition.replicas);
    if (chosen != no_broker) {
      partition.isr = {chosen};
      change_leader(chosen);
      elected_uncleanly(at(chosen));
    }
  }
  if (chosen != no_broker) change_leader(chosen);
}

void Cluster::fence(BrokerId id) {
  PartitionState& partition = truth_.partition;
  truth_.brokers[id].fenced = true;
  if (contains(partition.isr, id) && partition.isr.size() > 1) {
    std::erase(partition.isr, id);
    ++partition.partition_epoch;
  }
  if (partition.leader == id) change_leader(no_broker);
  elect_if_needed();
  publish();
}

// Registers a new incarnation. It leads nothing, and stays fenced until it has learned that.
void Cluster::register_broker(BrokerId id) {
  truth_.brokers[id] = {++last_broker_epoch_, true, false};
  at(id).broker_epoch = last_broker_epoch_;
  if (truth_.partition.leader == id && !bug(bugs::epoch_led_twice)) {
    change_leader(no_broker);
    elect_if_needed();
  }
  publish();
  registered_at_[id] = truth_.version;
}

void Cluster::unfence(BrokerId id) {
  truth_.brokers[id].fenced = false;
  elect_if_needed();
  publish();
}

IsrResponse Cluster::alter(const Alter& request) {
  PartitionState& partition = truth_.partition;
  const IsrProposal& proposal = request.proposal;
  IsrResponse response;
  response.number = proposal.number;
  response.kind = IsrResponse::Kind::refused;
  const bool stale = request.broker_epoch != truth_.brokers[request.from].epoch;
  if (stale || proposal.leader_epoch != partition.leader_epoch || partition.leader != request.from)
    return response;
  if (proposal.partition_epoch != partition.partition_epoch) return response;
  for (const IsrMember& member : proposal.isr) {
    const BrokerStatus& broker = truth_.brokers[member.broker];
    if (broker.fenced || broker.epoch != member.broker_epoch) {
      response.kind = IsrResponse::Kind::ineligible_replica;
      return response;
    }
  }
  partition.isr.clear();
  for (const IsrMember& member : proposal.isr) partition.isr.push_back(member.broker);
  ++partition.partition_epoch;
  publish();
  response.kind = IsrResponse::Kind::accepted;
  response.leader_epoch = partition.leader_epoch;
  response.partition_epoch = partition.partition_epoch;
  response.isr = partition.isr;
  return response;
}

}  // namespace faultline::replication::model
