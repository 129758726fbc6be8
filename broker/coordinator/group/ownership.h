// Reconciliation: how a member of a consumer group moves from its current partitions to its target
// partitions (KIP-848).
//
// The member first revokes the partitions that are not in its target, and keeps its epoch until it
// has reported this. Then it gets the target epoch, and each partition of its target as soon as no
// other member owns it. So a partition has at most one owner, and no member has to wait for the
// whole group.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "base/topic_partition.h"
#include "broker/coordinator/group/records.h"

namespace faultline::group {

/// A sorted list of partitions.
using Partitions = std::vector<TopicIdPartition>;
/// Maps each partition to the epoch in which the member received that partition.
using Grants = std::map<TopicIdPartition, std::int32_t>;

/// Collects the partitions from the topic list of a message or a record.
template <class Topic>
Partitions partitions_in(const std::vector<Topic>& topics) {
  Partitions partitions;
  for (const Topic& topic : topics) {
    for (const std::int32_t index : topic.partitions) partitions.push_back({topic.topic_id, index});
  }
  std::sort(partitions.begin(), partitions.end());
  return partitions;
}
Partitions partitions_in(const Grants& grants);

template <class Topic>
std::vector<Topic> by_topic(const Partitions& partitions) {
  std::vector<Topic> topics;
  for (const auto& [topic_id, index] : partitions) {
    if (topics.empty() || topics.back().topic_id != topic_id)
      topics.emplace_back().topic_id = topic_id;
    topics.back().partitions.push_back(index);
  }
  return topics;
}

/// The current assignment of one member: its epoch, its state and the partitions that it owns.
struct Holding {
  std::int32_t epoch = 0;
  /// The epoch that the member still sends if the last response was lost.
  std::int32_t previous_epoch = 0;
  MemberState state = MemberState::stable;
  Grants assigned = {};
  Grants revoking = {};

  bool operator==(const Holding&) const = default;

  static Holding of(const CurrentValue& value);
  CurrentValue value() const;
  /// Returns the epoch since which the member has owned the partition, or nullopt if the member is
  /// not the owner.
  std::optional<std::int32_t> owned_since(const TopicIdPartition& partition) const;
};

/// The partitions that the members of one group own.
class Ownership {
 public:
  void add(const Holding& holding);
  void remove(const Holding& holding);
  bool taken(const TopicIdPartition& partition) const { return owned_.contains(partition); }
  std::size_t size() const { return owned_.size(); }

  /// Returns the member's next state on the way to `target`, or nullopt if it cannot advance.
  /// `reported`: the partitions that the member says it owns.
  std::optional<Holding> next(const Holding& holding, const Partitions& target,
                              std::int32_t target_epoch,
                              const std::optional<Partitions>& reported) const;
  /// Like next(), but the member begins to revoke the `unwanted` partitions at once, and gets none
  /// of them from `target`.
  std::optional<Holding> next_without(const std::function<bool(const TopicIdPartition&)>& unwanted,
                                      const Holding& holding, Partitions target,
                                      std::int32_t target_epoch,
                                      const std::optional<Partitions>& reported) const;

 private:
  std::set<TopicIdPartition> owned_;
};

}  // namespace faultline::group
