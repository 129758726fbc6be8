// The assignors that the broker runs for consumer groups (KIP-848) and share groups (KIP-932). An
// assignor decides which member should get which partition.
//
// The assignors identify topics, subscriptions and members by numbers. Members with the same topics
// share one subscription. The work therefore grows with the number of partitions and the sizes of
// the distinct subscriptions, and not with members times topics.
#pragma once

#include <compare>
#include <cstdint>
#include <string_view>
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

  std::vector<std::uint32_t> partition_counts;  // The number of partitions of each topic.
  /// The topics of each subscription, without duplicates.
  std::vector<std::vector<std::uint32_t>> subscriptions;
  std::vector<Member> members;
};

/// Makes the shares as equal in size as the subscriptions allow. A member keeps its previous
/// partitions unless the balance requires that they move.
std::vector<Share> assign_uniform(const AssignmentProblem& problem);

/// Divides each topic into consecutive ranges, one for each subscriber, in the order of the
/// members. The first ranges are the longer ones.
std::vector<Share> assign_range(const AssignmentProblem& problem);

inline constexpr std::string_view share_assignor_name = "simple";

/// Gives each member a partition, and each partition to several members if there are too few. A
/// member keeps its previous partitions as far as the balance allows. The shares are sorted.
std::vector<Share> assign_shared(const AssignmentProblem& problem);
/// Returns the total size of the shares of assign_shared(), without computing them.
std::size_t shared_slot_count(const AssignmentProblem& problem);

}  // namespace faultline::group
