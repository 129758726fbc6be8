// One seed, readable while it runs: a line for each change in the state of the cluster.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/scenario/scenario.h"
#include "harness/systems/kafka/monitors/snapshot.h"

namespace faultline::harness {

class LiveView {
 public:
  /// Requires: `drawn` was drawn (harness/scenario/draw.h).
  explicit LiveView(const harness::Scenario& drawn) : servers_(harness::server_names(drawn)) {}

  /// A line for each subject whose state differs from the snapshot before: servers, faults, the quorum, each partition.
  std::string changes(const harness::Snapshot& snapshot);

 private:
  const std::vector<std::string> servers_;
  std::map<std::string, std::string> shown_;  // by subject
};

}  // namespace faultline::harness
