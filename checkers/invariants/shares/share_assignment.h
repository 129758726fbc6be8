// The epochs and assignments of a share group's members (KIP-932), before and after one step.
// checkers/invariants/group_steps.h has their fences and timeouts.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "checkers/verdict.h"

namespace faultline::checkers {

struct ShareAssignment {
  /// All lists are sorted.
  struct Member {
    std::int32_t epoch = 0;
    std::int32_t previous_epoch = 0;
    std::vector<TopicIdPartition> subscribed{};  // All partitions of its topics.
    std::vector<TopicIdPartition> target{};
    std::vector<TopicIdPartition> assigned{};
  };

  std::int32_t epoch = 0;
  std::int32_t target_epoch = 0;
  std::map<std::string, Member> members{};
};

/// `sender` is the member whose heartbeat the step has accepted, or is empty.
/// Requires: the coordinator had enough memory for the assignment.
std::vector<Finding> check_share_assignment(const ShareAssignment& before,
                                            const ShareAssignment& after,
                                            const std::string& sender);

}  // namespace faultline::checkers
