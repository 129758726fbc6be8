// Monitors holds all monitors of the simulated brokers in one run. They work by themselves, so this
// class offers only the results that the deployment needs.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "checkers/verdict.h"
#include "harness/run/result.h"
#include "harness/systems/broker/monitors/share_listener.h"
#include "harness/systems/kafka/findings.h"

namespace faultline::harness {

class WatchedCluster;

class Monitors {
 public:
  /// Requires: the cluster has no host yet. Both arguments outlive this object.
  Monitors(WatchedCluster& cluster, const ShareListener& share_listener);
  ~Monitors();
  Monitors(const Monitors&) = delete;
  Monitors& operator=(const Monitors&) = delete;

  /// See Deployment::abstract_states().
  std::vector<std::uint64_t> abstract_states() const;
  /// Ends a run that is beyond the fault model. See HistoryMonitor::settle().
  void settle_histories();
  /// See RefusalMonitor::take_gap().
  std::optional<checkers::Finding> take_gap();
  const LogChanges& log_changes() const;
  /// Adds the metrics, and the counts of the rules that Run::count() does not have.
  void add_to(RunResult& result) const;

 private:
  struct All;
  const std::unique_ptr<All> all_;
};

}  // namespace faultline::harness
