// Checks the marks of each running log, which are its start, its watermark and its ends
// (checkers/invariants/log_invariants.h), and the invariants that the log states about itself.
#pragma once

#include <array>
#include <cstdint>
#include <span>

#include "broker/log/trace_points.h"
#include "checkers/invariants/log_invariants.h"
#include "harness/systems/broker/monitors/monitor.h"

namespace faultline::harness {

class LogMonitor final : public Monitor {
 public:
  explicit LogMonitor(WatchedCluster& cluster);

  void tick(RunningServers servers) override;
  void spot_check_partition(const TopicIdPartition& id,
                            std::span<const RunningReplica> replicas) override;

  std::uint64_t checks() const { return checks_; }

 private:
  struct Marks {
    std::array<checkers::PartitionSnapshot, 2> snapshots{};  // They are the newest in turn.
    std::uint64_t checks = 0;
    std::uint64_t times_started_over = 0;
  };

  Recheck check(const RunningServer& server, const Partition& partition);
  void check_cut(const BrokerHost& host, const CutOrdered& order);

  ReplicaTable::Changes changes_{cluster_.replicas()};
  ByReplica<Marks> marks_;
  std::uint64_t checks_ = 0;
};

}  // namespace faultline::harness
