// ClusterReporter: writes the cluster's committed changes into the trace, as the events
// "cluster.*", and counts some of them.
//
// Every node applies the same records, so the log of any node describes the whole cluster. A
// starting node replays old records without reporting them, and then logs the resulting state in
// one line. A change in a broker's state is logged at once, with its effects. Other changes are
// collected for a second, because followers rejoin their in-sync sets one by one.
#pragma once

#include <cstdint>
#include <vector>

#include "broker/monitor/cluster_changes.h"
#include "broker/node/broker.h"

namespace faultline {

/// Counts the changes since this process caught up with the metadata. Each change is counted by one
/// node of the cluster.
struct ChangeCounts {
  std::int64_t isr_shrinks = 0;
  std::int64_t isr_expands = 0;
  std::int64_t unclean_elections = 0;
};

class ClusterReporter {
 public:
  explicit ClusterReporter(Env& env) : env_(env) {}

  /// Reports until it is cancelled. Call it only once. Requires: this object outlives `broker`.
  /// Errors: cancelled.
  Result<> run(Broker& broker);

  bool has_caught_up() const { return has_caught_up_; }
  const ChangeCounts& counts() const { return counts_; }

 private:
  void check_caught_up(Broker& broker);
  void take(Broker& broker, const std::vector<metadata::Record>& records);
  void write_pending();

  Env& env_;
  bool has_caught_up_ = false;
  ChangeCounts counts_;
  ClusterChanges pending_;
  Event has_pending_;
};

/// Whether this node is the active controller.
inline bool is_active_controller(Broker& broker) {
  return broker.controller_service() != nullptr && broker.controller_service()->active();
}

}  // namespace faultline
