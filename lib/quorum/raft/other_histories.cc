#include "quorum/raft/other_histories.h"

namespace faultline::raft {

void OtherHistories::expire(Time time) {
  std::erase_if(nodes_, [time](const auto& node) { return node.second.at < time; });
}

bool OtherHistories::outnumber(const VoterSet& voters, const std::set<NodeId>& configured) const {
  std::size_t other_voters = 0;
  std::size_t other_configured = 0;
  for (const auto& [node, sighting] : nodes_) {
    if (voters.find(node) != nullptr) ++other_voters;
    if (configured.contains(node)) ++other_configured;
  }

  const bool leave_no_majority =
      other_voters > 0 && voters.size() - other_voters < voters.majority();
  return leave_no_majority || other_configured > configured.size() / 2;
}

}  // namespace faultline::raft
