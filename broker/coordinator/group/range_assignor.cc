// The range assignor gives each subscriber of a topic one range of consecutive partitions, as
// Kafka's RangeAssignor does.
#include "broker/coordinator/group/assignor.h"

namespace faultline::group {

std::vector<Share> assign_range(const AssignmentProblem& problem) {
  const std::vector<std::uint32_t>& counts = problem.partition_counts;
  std::vector<std::uint32_t> member_counts(problem.subscriptions.size());
  for (const AssignmentProblem::Member& member : problem.members)
    ++member_counts[member.subscription];
  std::vector<std::uint32_t> subscribers_left(counts.size());
  for (std::size_t i = 0; i < member_counts.size(); ++i) {
    for (const std::uint32_t topic : problem.subscriptions[i])
      subscribers_left[topic] += member_counts[i];
  }

  std::vector<std::uint32_t> next(counts.size());
  std::vector<std::vector<std::uint32_t>> unfinished = problem.subscriptions;
  std::vector<Share> shares;
  for (const AssignmentProblem::Member& member : problem.members) {
    Share& share = shares.emplace_back();
    std::vector<std::uint32_t>& topics = unfinished[member.subscription];
    std::erase_if(topics, [&](std::uint32_t topic) { return next[topic] == counts[topic]; });
    for (const std::uint32_t topic : topics) {
      const std::uint32_t subscribers = subscribers_left[topic]--;
      const std::uint32_t run = (counts[topic] - next[topic] + subscribers - 1) / subscribers;
      for (std::uint32_t i = 0; i < run; ++i) share.push_back({topic, next[topic]++});
    }
  }
  return shares;
}

}  // namespace faultline::group
