// AlterPartition: a leader reports which replicas are in sync, and the controller decides.
// docs/internals/design/broker.md#the-controller defines the checks and their order. All checks use
// the same image.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "base/check.h"
#include "broker/catalog/bugs.h"
#include "broker/catalog/probes.h"
#include "broker/controller/controller.h"
#include "broker/controller/reassignment.h"

namespace faultline::controller {

using metadata::BrokerRecord;
using metadata::contains;

/// Validates the proposed ISR and returns its broker ids. Every member must be active and still
/// have the broker epoch that the leader reported.
Outcome<std::vector<BrokerId>> Controller::eligible_isr(const AlterPartition& request,
                                                        const PartitionRecord& partition) const {
  std::vector<BrokerId> isr;
  for (const IsrMember& member : request.isr) isr.push_back(member.broker_id);
  const bool within = std::all_of(isr.begin(), isr.end(),
                                  [&](BrokerId id) { return contains(partition.replicas, id); });
  const bool distinct = std::set<BrokerId>(isr.begin(), isr.end()).size() == isr.size();
  const bool recovering_alone = !request.recovering || (isr.size() == 1 && partition.recovering);
  if (!within || !distinct || !contains(isr, partition.leader) || !recovering_alone) {
    return ApiError(ErrorCode::invalid_request,
                    "an ISR is made of replicas, each once, the leader among them, and no other "
                    "replica while it recovers");
  }

  for (const IsrMember& member : request.isr) {
    const BrokerRecord* broker = image_.broker(member.broker_id);
    bool there = broker != nullptr && broker->active();
    if (bug(bugs::kafka_13916)) there = broker != nullptr;
    if (there && broker->broker_epoch != member.broker_epoch)
      reachable(probes::old_incarnation_proposed);
    bool same_incarnation = there && broker->broker_epoch == member.broker_epoch;
    if (bug(bugs::kip_903)) same_incarnation = there;
    if (!same_incarnation) {
      return ApiError(ErrorCode::ineligible_replica,
                      fmt::format("broker {} is fenced, going down, or not the one that caught up",
                                  member.broker_id));
    }
  }
  return isr;
}

Outcome<PartitionRecord> Controller::alter_partition(const AlterPartition& request) {
  TRY(current_broker(request.leader, request.leader_broker_epoch));
  const PartitionRecord* found =
      image_.partition(request.partition.topic_id, request.partition.partition);
  if (found == nullptr) return ApiError(ErrorCode::unknown_topic_id);
  const PartitionRecord partition = *found;

  if (request.leader_epoch > partition.leader_epoch ||
      request.partition_epoch > partition.partition_epoch) {
    reachable(probes::controller_behind_leader);
    // Known bug: a stale controller mistakes a newer epoch for an old epoch.
    if (bug(bugs::kafka_14154)) return ApiError(ErrorCode::fenced_leader_epoch);
    return ApiError(ErrorCode::not_controller,
                    "the leader knows of a later epoch: this controller is not the active one");
  }

  if (request.leader_epoch < partition.leader_epoch)
    return ApiError(ErrorCode::fenced_leader_epoch);
  if (partition.leader != request.leader)
    return ApiError(ErrorCode::invalid_request, "another broker leads the partition");
  if (request.partition_epoch != partition.partition_epoch)
    return ApiError(ErrorCode::invalid_update_version);

  PartitionChange wanted;
  wanted.isr = TRY(eligible_isr(request, partition));
  wanted.recovering = request.recovering;
  complete_reassignment(partition, min_insync_replicas(partition.topic_id), wanted);

  // Every accepted request begins a new partition epoch, even if the ISR is the same, so that a
  // late copy of the request is refused.
  PartitionRecord next = settle(partition, wanted, rules_of(partition)).value_or(partition);
  next.partition_epoch = partition.partition_epoch + 1;
  // Requests with an older partition epoch were refused above, regardless of their leader epoch.
  ENSURE(next.partition_epoch == request.partition_epoch + 1);
  ENSURE(partition.leader_epoch == request.leader_epoch);
  ENSURE(partition.leader == request.leader);
  ENSURE(image_.broker(request.leader)->broker_epoch == request.leader_broker_epoch);
  decide(std::move(next));
  return *image_.partition(request.partition.topic_id, request.partition.partition);
}

Outcome<> Controller::elect_leader(const TopicIdPartition& id, Election election) {
  const PartitionRecord* found = image_.partition(id.topic_id, id.partition);
  if (found == nullptr) return ApiError(ErrorCode::unknown_topic_or_partition);
  const PartitionRecord partition = *found;
  const bool needed = election == Election::preferred
                          ? partition.leader != partition.replicas.front()
                          : partition.leader == metadata::no_broker;
  if (!needed) return ApiError(ErrorCode::election_not_needed);

  PartitionChange wanted;
  wanted.election = election;
  change(partition, wanted);

  const BrokerId leader = image_.partition(id.topic_id, id.partition)->leader;
  if (election == Election::preferred && leader != partition.replicas.front()) {
    return ApiError(ErrorCode::preferred_leader_not_available);
  }
  if (leader == metadata::no_broker) return ApiError(ErrorCode::eligible_leaders_not_available);
  return {};
}

}  // namespace faultline::controller
