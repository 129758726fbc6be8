
#include "broker/coordinator/group/ownership.h"

#include "broker/catalog/bugs.h"

namespace faultline::group {
namespace {

/// Converts a record's topic list to `Grants`. A partition without a stored epoch gets `epoch`.
Grants grants_in(const std::vector<TopicShare>& topics, std::int32_t epoch) {
  Grants grants;
  for (const auto& [topic_id, partitions, epochs] : topics) {
    for (std::size_t i = 0; i < partitions.size(); ++i)
      grants[{topic_id, partitions[i]}] = epochs && i < epochs->size() ? (*epochs)[i] : epoch;
  }
  return grants;
}

std::vector<TopicShare> shares_in(const Grants& grants) {
  std::vector<TopicShare> topics = by_topic<TopicShare>(partitions_in(grants));
  auto grant = grants.begin();
  for (TopicShare& topic : topics) {
    for (std::int32_t& epoch : topic.epochs.emplace(topic.partitions.size()))
      epoch = (grant++)->second;
  }
  return topics;
}

/// Returns whether the member may still own any partition in `grants`. Without a report, it is
/// assumed to own them all.
bool may_still_own_any(const std::optional<Partitions>& reported, const Grants& grants) {
  return std::any_of(grants.begin(), grants.end(), [&](const auto& grant) {
    return !reported || std::binary_search(reported->begin(), reported->end(), grant.first);
  });
}

}  // namespace

Partitions partitions_in(const Grants& grants) {
  Partitions partitions;
  for (const auto& [partition, epoch] : grants) partitions.push_back(partition);
  return partitions;
}

Holding Holding::of(const CurrentValue& value) {
  return {value.epoch, value.previous_epoch, value.state, grants_in(value.assigned, value.epoch),
          grants_in(value.revoking, value.epoch)};
}

CurrentValue Holding::value() const {
  return {epoch, previous_epoch, state, shares_in(assigned), shares_in(revoking)};
}

std::optional<std::int32_t> Holding::owned_since(const TopicIdPartition& partition) const {
  for (const Grants* grants : {&assigned, &revoking}) {
    if (const auto found = grants->find(partition); found != grants->end()) return found->second;
  }
  return std::nullopt;
}

void Ownership::add(const Holding& holding) {
  for (const auto& [partition, epoch] : holding.assigned) owned_.insert(partition);
  if (bug(bugs::kafka_16147)) return;
  for (const auto& [partition, epoch] : holding.revoking) owned_.insert(partition);
}

void Ownership::remove(const Holding& holding) {
  for (const auto& [partition, epoch] : holding.assigned) owned_.erase(partition);
  for (const auto& [partition, epoch] : holding.revoking) owned_.erase(partition);
}

std::optional<Holding> Ownership::next(const Holding& holding, const Partitions& target,
                                       std::int32_t target_epoch,
                                       const std::optional<Partitions>& reported) const {
  if (holding.state == MemberState::stable && holding.epoch == target_epoch) return std::nullopt;
  if (may_still_own_any(reported, holding.revoking)) return std::nullopt;

  Holding next{holding.epoch, holding.previous_epoch, MemberState::revoking};
  for (const auto& grant : holding.assigned) {
    (std::binary_search(target.begin(), target.end(), grant.first) ? next.assigned : next.revoking)
        .insert(grant);
  }
  if (may_still_own_any(reported, next.revoking)) return next;

  // Nothing is left to revoke, so the member enters the target epoch and gets its free target
  // partitions.
  next.revoking.clear();
  next.epoch = target_epoch;
  for (const TopicIdPartition& partition : target) {
    if (!taken(partition) || holding.revoking.contains(partition))
      next.assigned.try_emplace(partition, target_epoch);
  }
  next.state = next.assigned.size() == target.size() ? MemberState::stable : MemberState::waiting;
  if (next == holding) return std::nullopt;
  return next;
}

std::optional<Holding> Ownership::next_without(
    const std::function<bool(const TopicIdPartition&)>& unwanted, const Holding& holding,
    Partitions target, std::int32_t target_epoch, const std::optional<Partitions>& reported) const {
  Holding less = holding;
  for (const auto& grant : holding.assigned) {
    if (!unwanted(grant.first)) continue;
    less.revoking.insert(less.assigned.extract(grant.first));
    less.state = MemberState::revoking;
  }
  std::erase_if(target, unwanted);

  if (std::optional<Holding> further = next(less, target, target_epoch, reported)) return further;
  return less == holding ? std::nullopt : std::optional(less);
}

}  // namespace faultline::group
