// OtherHistories tracks the nodes that have reported a history different from ours, and decides
// whether this node must stop participating. It does no I/O.
//
// Two diverged nodes cannot determine which of them is right, so the majority of the members
// decides. A process counts as a member only if it runs at that member's address. Other processes,
// such as retired nodes and copies, are only reported. This node is excluded in two cases:
// - Too few of its voters share its history to form a majority.
// - A majority of the voters that a forced recovery has replaced have another history. A recovered
//   node must not serve while the quorum that it was meant to replace is still running. Once the
//   quorum has grown again, an operator retires those voters by removing them from the settings.
#pragma once

#include <map>
#include <set>
#include <string_view>

#include "base/time.h"
#include "quorum/raft/history.h"

namespace faultline::raft {

/// The advice for an operator whose nodes have two different histories.
inline constexpr std::string_view history_fix =
    "decide which history stays; stop the servers of the other one, move their data directories "
    "away, and start them empty. If the history that stays has no majority, first run `faultline "
    "recover` on one of its servers";

class OtherHistories {
 public:
  struct Sighting {
    Divergence divergence;
    Time at;                     // The time of the latest sighting.
    bool is_at_address = false;  // Whether the process runs at this node's address for that id.
  };

  /// Returns: whether the node was not listed before.
  bool add(NodeId node, const Sighting& sighting) {
    return nodes_.insert_or_assign(node, sighting).second;
  }
  /// Records that `node` has the same history as this node. Returns: whether it was listed before.
  bool remove(NodeId node) { return nodes_.erase(node) > 0; }
  /// Forgets the nodes that were last seen before `time`.
  void expire(Time time);

  const std::map<NodeId, Sighting>& nodes() const { return nodes_; }
  /// Returns whether the nodes with another history leave `voters` without a majority, or are a
  /// majority of `replaced`. `configured` holds the nodes that are listed in the settings.
  bool outnumber(const VoterSet& voters, const VoterSet& replaced,
                 const std::set<NodeId>& configured) const;

 private:
  std::map<NodeId, Sighting> nodes_;
};

}  // namespace faultline::raft
