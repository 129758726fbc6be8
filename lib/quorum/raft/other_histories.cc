#include "quorum/raft/other_histories.h"

namespace faultline::raft {

void OtherHistories::expire(Time time) {
  std::erase_if(nodes_, [time](const auto& node) { return node.second.at < time; });
}

bool OtherHistories::outnumber(const VoterSet& voters, const VoterSet& replaced,
                               const std::set<NodeId>& configured) const {
  std::size_t other_voters = 0;
  std::size_t other_replaced = 0;
  for (const auto& [node, sighting] : nodes_) {
    if (!sighting.is_at_address) continue;
    if (voters.find(node) != nullptr) ++other_voters;
    const bool is_retired = voters.size() > 1 && !configured.contains(node);
    if (replaced.find(node) != nullptr && !is_retired) ++other_replaced;
  }

  const bool leave_no_majority =
      other_voters > 0 && voters.size() - other_voters < voters.majority();
  return leave_no_majority || other_replaced >= replaced.majority();
}

}  // namespace faultline::raft
