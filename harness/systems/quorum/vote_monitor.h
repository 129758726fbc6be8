// Passes the steps of each quorum node to the checker of votes and commits
// (checkers/invariants/vote_watch.h).
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "checkers/examined.h"
#include "checkers/invariants/vote_watch.h"
#include "quorum/raft/core.h"

namespace faultline::harness {

class VoteMonitor {
 public:
  /// `report` is called in the middle of a step: it must not suspend.
  explicit VoteMonitor(std::function<void(std::vector<checkers::Finding>)> report)
      : report_(std::move(report)) {}

  /// Call this after a node's step, before any other node learns of the step. Does not suspend.
  void stepped(const raft::Core& core, const raft::Effects& effects);
  /// Returns how often each rule has been checked.
  std::vector<checkers::Examined> examined() const;

 private:
  /// The state of one directory after its last step.
  struct Mark {
    raft::Position durable;
    raft::Index commit;
    raft::Term led;
    std::map<std::uint64_t, std::uint64_t> reads;  // The step in which each open read began.
  };
  void check_votes(const raft::Core& core, const raft::Effects& effects);
  void check_voters(const raft::Core& core, const raft::Effects& effects);
  void check_log(const raft::Core& core, Mark& mark);
  void check_leader(const raft::Core& core, const raft::Effects& effects, Mark& mark);

  const std::function<void(std::vector<checkers::Finding>)> report_;
  std::map<raft::ReplicaKey, Mark> marks_;
  checkers::VoteWatch watch_;
  std::uint64_t votes_given_ = 0;
  std::uint64_t votes_told_ = 0;
  std::uint64_t voter_changes_ = 0;
  std::uint64_t commits_ = 0;
  std::uint64_t elections_ = 0;
  std::uint64_t reads_ = 0;
  std::uint64_t steps_ = 0;
};

}  // namespace faultline::harness
