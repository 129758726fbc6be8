// Checks the nodes of the metadata quorum. It compares their logs, and each node with its earlier
// state (checkers/invariants/quorum_invariants.h). It also passes each step of a node to the
// monitors of votes and of timers.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "checkers/invariants/quorum_invariants.h"
#include "harness/systems/broker/monitors/monitor.h"
#include "harness/systems/quorum/vote_monitor.h"

namespace faultline::harness {

class QuorumMonitor final : public Monitor {
 public:
  explicit QuorumMonitor(WatchedCluster& cluster);

  void opened(const BrokerHost& host, Broker& broker) override;
  void look(RunningServers servers) override;

  const VoteMonitor& votes() const { return votes_; }

 private:
  struct Mark {
    checkers::QuorumSnapshot snapshot;
    std::int64_t durable_index = 0;
  };
  using Positions = std::array<std::int64_t, 9>;

  bool has_moved(RunningServers servers);
  void check_progress(const RunningServer& server, const checkers::QuorumSnapshot& now);

  std::vector<Positions> positions_;  // Those of the running nodes at the last check.
  /// Each node's state at the last check, by server and directory. A node that has lost its
  /// directory counts as a different node.
  std::map<std::pair<std::size_t, Uuid>, Mark> marks_;
  checkers::ElectionWatch elections_;
  VoteMonitor votes_;
};

}  // namespace faultline::harness
