#include "broker/controller/reassignment.h"

#include <algorithm>
#include <set>

#include "broker/controller/controller.h"
#include "broker/controller/internal_replicas.h"

namespace faultline::controller {

using metadata::contains;

namespace {

std::vector<BrokerId> without(const std::vector<BrokerId>& ids, const std::vector<BrokerId>& gone) {
  std::vector<BrokerId> left;
  std::copy_if(ids.begin(), ids.end(), std::back_inserter(left),
               [&](BrokerId id) { return !contains(gone, id); });
  return left;
}

}  // namespace

bool reassigning(const PartitionRecord& partition) {
  return !partition.adding.empty() || !partition.removing.empty();
}

std::vector<BrokerId> replicas_before_move(const PartitionRecord& partition) {
  return without(partition.replicas, partition.adding);
}

void complete_reassignment(const PartitionRecord& partition, std::int32_t min_insync_replicas,
                           PartitionChange& change) {
  const std::vector<BrokerId> adding = change.adding.value_or(partition.adding);
  const std::vector<BrokerId> removing = change.removing.value_or(partition.removing);
  if (adding.empty() && removing.empty()) return;

  const std::vector<BrokerId> replicas =
      without(change.replicas.value_or(partition.replicas), removing);
  const std::vector<BrokerId> isr = without(change.isr.value_or(partition.isr), removing);
  const bool all_added =
      std::all_of(adding.begin(), adding.end(), [&](BrokerId id) { return contains(isr, id); });
  const std::size_t enough = replication::effective_min_isr(min_insync_replicas, replicas.size());
  if (!all_added || isr.empty() || isr.size() < enough) return;
  // A partition must not give up a replica that is in sync for one that is not (KAFKA-15665).
  const bool gives_up_in_sync = isr.size() < change.isr.value_or(partition.isr).size();
  if (removing.size() > adding.size() && gives_up_in_sync && isr.size() < replicas.size()) return;

  change.replicas = replicas;
  change.adding.emplace();
  change.removing.emplace();
  change.isr = isr;
}

Outcome<> Controller::reassign(const TopicIdPartition& id,
                               const std::optional<std::vector<BrokerId>>& replicas) {
  const PartitionRecord* found = image_.partition(id.topic_id, id.partition);
  if (found == nullptr) return ApiError(ErrorCode::unknown_topic_or_partition);
  TRY(spend(1));
  const PartitionRecord partition = *found;
  const std::vector<BrokerId> present = replicas_before_move(partition);
  if (!replicas.has_value() && !reassigning(partition))
    return ApiError(ErrorCode::no_reassignment_in_progress);
  const std::vector<BrokerId> wanted = replicas.value_or(present);
  // When a reassignment is cancelled, the old replicas are not checked. They may be lost, but that
  // must not prevent the cancellation.
  if (replicas.has_value()) TRY(check_assignment({wanted}, wanted.size()));
  TRY(check_not_cordoned(without(wanted, partition.replicas)));

  const std::size_t factor = internal_replication(image_.topic(id.topic_id)->name);
  const bool pinned = is_pinned_after_move(image_, partition, factor, wanted);
  TRY(move_replicas(partition, wanted));
  set_pinned(id, pinned);
  return {};
}

// Requires: `partition` is a copy, because the decision changes the image.
Outcome<> Controller::move_replicas(const PartitionRecord& partition,
                                    const std::vector<BrokerId>& wanted) {
  const std::vector<BrokerId> present = replicas_before_move(partition);
  PartitionChange move;
  move.adding = without(wanted, present);
  move.removing = without(present, wanted);
  move.replicas = wanted;
  move.replicas->insert(move.replicas->end(), move.removing->begin(), move.removing->end());

  Footprint growth;
  growth.add_partition(partition.replicas, -1);
  growth.add_partition(*move.replicas);
  TRY(footprint_.check_growth(growth, config_.limits));

  const auto stays = [&](BrokerId id) { return contains(*move.replicas, id); };
  // If the ISR is empty, the eligible replicas have all records. If the ELR is empty too, any
  // member of the last known ELR may have the longest log.
  const std::vector<BrokerId>& complete = partition.isr.empty() ? partition.elr : partition.isr;
  const bool kept = complete.empty() ? std::all_of(partition.last_known_elr.begin(),
                                                   partition.last_known_elr.end(), stays)
                                     : std::any_of(complete.begin(), complete.end(), stays);
  if (!kept) {
    return ApiError(ErrorCode::invalid_replica_assignment,
                    "a replica that may be the only one with everything would go");
  }

  // An earlier reassignment may have been adding replicas that are no longer wanted. They are
  // removed at once.
  std::vector<BrokerId> isr_left;
  std::copy_if(partition.isr.begin(), partition.isr.end(), std::back_inserter(isr_left), stays);
  move.isr = isr_left;
  complete_reassignment(partition, min_insync_replicas(partition.topic_id), move);
  change(partition, move);
  return {};
}

}  // namespace faultline::controller
