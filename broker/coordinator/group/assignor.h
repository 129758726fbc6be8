// The assignors that the broker runs for consumer groups (KIP-848): which member should get which partition.
//
// Topics, subscriptions and members are numbers here. Members with the same topics share one subscription, so the work grows with
// the partitions and with the sizes of the different subscriptions, not with members times topics.
#pragma once

#include <compare>
#include <cstdint>
#include <vector>

namespace faultline::group {

struct NumberedPartition {
  std::uint32_t topic = 0;
  std::uint32_t partition = 0;

  auto operator<=>(const NumberedPartition&) const = default;
};

/// The partitions of one member.
using Share = std::vector<NumberedPartition>;

/// Requires: each subscription has a member.
struct AssignmentProblem {
  struct Member {
    std::uint32_t subscription = 0;
    Share previous;
  };

  std::vector<std::uint32_t> partition_counts;            // by topic
  std::vector<std::vector<std::uint32_t>> subscriptions;  // the topics of each, without repeats
  std::vector<Member> members;
};

/// Shares whose sizes are as equal as the subscriptions allow. Members keep what they had unless that goal needs it elsewhere.
std::vector<Share> assign_uniform(const AssignmentProblem& problem);

/// Cuts each topic into runs for its subscribers, in the order of the members; the first runs are the longer ones.
std::vector<Share> assign_range(const AssignmentProblem& problem);

}  // namespace faultline::group
