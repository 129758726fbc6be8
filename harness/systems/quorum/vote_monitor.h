// Sits beside each node of the quorum and shows its steps to the watch over votes and commits (checkers/invariants/vote_watch.h).
#pragma once

#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "checkers/invariants/vote_watch.h"
#include "quorum/raft/core.h"

namespace faultline::harness {

class VoteMonitor {
 public:
  /// `report` is called in the middle of a step: it must not suspend.
  explicit VoteMonitor(std::function<void(std::vector<checkers::Finding>)> report) : report_(std::move(report)) {}

  /// A node has made a step, of which no other node has heard yet. Does not suspend.
  void stepped(const raft::Core& core, const raft::Effects& effects);

 private:
  /// Of a directory, as of its last step.
  struct Mark {
    raft::Position durable;
    raft::Index commit;
  };
  void check_votes(const raft::Core& core, const raft::Effects& effects);
  void check_voters(const raft::Core& core, const raft::Effects& effects);
  void check_log(const raft::Core& core);

  const std::function<void(std::vector<checkers::Finding>)> report_;
  std::map<raft::ReplicaKey, Mark> marks_;
  checkers::VoteWatch watch_;
};

}  // namespace faultline::harness
