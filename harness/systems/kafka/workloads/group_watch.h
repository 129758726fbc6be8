// A watch applies the rules of checkers/invariants/groups/settled_group.h to a group whose
// members change their subscriptions. Its node, which no fault hits, describes the group again and
// again. During the workload a right assignment only releases the members (clients/group_roster.h).
// After the healing the assignment must become right within catch_up_bound(). That time begins
// earlier if the members already wait for it, and nothing has disturbed them since.
#pragma once

#include <deque>
#include <string>

#include "harness/systems/kafka/clients/group_roster.h"
#include "harness/systems/kafka/liveness_failure.h"
#include "harness/systems/kafka/run_state.h"

namespace faultline::harness {

/// The watches of the tables of one workload.
class GroupWatches {
 public:
  explicit GroupWatches(RunState& state) : state_(state) {}

  /// Returns the roster for the members of `table`, or nullptr if it has no `changes`.
  GroupRoster* add(const Members& table);
  void start();
  /// Returns whether each group had a right assignment when it was last described.
  bool are_settled() const;
  bool have_verdicts() const;
  /// Names a group that could not be described after the healing.
  LivenessFailure missing_progress() const;

 private:
  struct Watch {
    const Members& table;
    sim::NodeId node = sim::no_node;
    GroupRoster roster{};
    bool is_settled = false;
    std::string last_error{};  // It is empty after a description.
  };

  void run(Env& env, Watch& watch);

  RunState& state_;
  std::deque<Watch> watches_;
};

}  // namespace faultline::harness
