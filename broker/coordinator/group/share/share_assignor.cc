// The assignor of share groups, "simple" (KIP-932).
//
// Topics that have the same subscribers form a pool. Each partition of a pool has a slot for each
// of ceil(members / partitions) members, and the slots are spread evenly over the members.
#include <algorithm>
#include <map>
#include <utility>

#include "base/check.h"
#include "broker/coordinator/group/assignor.h"

namespace faultline::group {
namespace {

struct TopicPool {
  std::vector<std::uint32_t> topics;
  std::size_t member_count = 0;
  std::size_t partition_count = 0;

  std::size_t sharing() const { return (member_count + partition_count - 1) / partition_count; }
  std::size_t slot_count() const { return sharing() * partition_count; }
};

/// The key of a pool is the sorted list of the subscriptions that have its topics.
std::map<std::vector<std::uint32_t>, TopicPool> topic_pools(const AssignmentProblem& problem) {
  std::vector<std::vector<std::uint32_t>> subscribed_by(problem.partition_counts.size());
  for (std::uint32_t i = 0; i < problem.subscriptions.size(); ++i) {
    for (const std::uint32_t topic : problem.subscriptions[i]) subscribed_by[topic].push_back(i);
  }

  std::map<std::vector<std::uint32_t>, TopicPool> pools;
  for (std::uint32_t topic = 0; topic < subscribed_by.size(); ++topic) {
    if (subscribed_by[topic].empty() || problem.partition_counts[topic] == 0) continue;
    TopicPool& pool = pools[subscribed_by[topic]];
    pool.topics.push_back(topic);
    pool.partition_count += problem.partition_counts[topic];
  }

  std::vector<std::size_t> member_counts(problem.subscriptions.size());
  for (const auto& member : problem.members) ++member_counts[member.subscription];
  for (auto& [subscriptions, pool] : pools) {
    for (const std::uint32_t one : subscriptions) pool.member_count += member_counts[one];
  }
  return pools;
}

/// Replaces the members' previous shares of a pool with their new ones.
void fill_pool(const AssignmentProblem& problem, const TopicPool& pool,
               std::map<std::size_t, Share>& shares) {
  std::map<NumberedPartition, std::size_t> open;  // The free slots of each partition that has any.
  for (const std::uint32_t topic : pool.topics) {
    for (std::uint32_t i = 0; i < problem.partition_counts[topic]; ++i)
      open[{topic, i}] = pool.sharing();
  }
  const auto take = [&](Share& share, auto slot) {
    share.push_back(slot->first);
    if (--slot->second == 0) open.erase(slot);
  };
  const std::size_t least = pool.slot_count() / pool.member_count;
  std::size_t extras = pool.slot_count() % pool.member_count;

  for (auto& [member, share] : shares) {
    const std::size_t most = extras > 0 ? least + 1 : least;
    for (const NumberedPartition& partition : std::exchange(share, {})) {
      const auto slot = open.find(partition);
      if (slot != open.end() && share.size() < most) take(share, slot);
    }
    if (share.size() > least) --extras;
  }

  // If partitions are shared, `least` is 1. So no member gets a partition twice here, and below it
  // suffices to compare the member's first partition.
  for (auto& [member, share] : shares) {
    while (share.size() < least) take(share, open.begin());
  }
  for (auto& [member, share] : shares) {
    auto slot = open.begin();
    if (slot != open.end() && slot->first == share.front()) ++slot;
    if (slot != open.end() && share.size() == least) take(share, slot);
  }
  ENSURE(open.empty());
}

}  // namespace

std::size_t shared_slot_count(const AssignmentProblem& problem) {
  std::size_t count = 0;
  for (const auto& [subscriptions, pool] : topic_pools(problem)) count += pool.slot_count();
  return count;
}

std::vector<Share> assign_shared(const AssignmentProblem& problem) {
  std::vector<std::vector<std::size_t>> subscribers(problem.subscriptions.size());
  std::vector<std::vector<std::pair<std::size_t, std::uint32_t>>> previous_of_topic(
      problem.partition_counts.size());
  for (std::size_t i = 0; i < problem.members.size(); ++i) {
    subscribers[problem.members[i].subscription].push_back(i);
    for (const auto& [topic, partition] : problem.members[i].previous)
      previous_of_topic[topic].emplace_back(i, partition);
  }

  std::vector<Share> all(problem.members.size());
  for (const auto& [subscriptions, pool] : topic_pools(problem)) {
    std::map<std::size_t, Share> shares;
    for (const std::uint32_t one : subscriptions) {
      for (const std::size_t member : subscribers[one]) shares.try_emplace(member);
    }
    for (const std::uint32_t topic : pool.topics) {
      for (const auto& [member, partition] : previous_of_topic[topic]) {
        if (shares.contains(member)) shares[member].push_back({topic, partition});
      }
    }
    fill_pool(problem, pool, shares);
    for (const auto& [member, share] : shares)
      all[member].insert(all[member].end(), share.begin(), share.end());
  }
  for (Share& share : all) std::sort(share.begin(), share.end());
  return all;
}

}  // namespace faultline::group
