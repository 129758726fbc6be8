// Compares the unfinished transactions of all coordinators with those of all partition leaders ten
// times a second (checkers/invariants/transaction_watch.h). Their timeouts depend on the time that
// passes, so the rules run at each tick. Only the search of the partitions follows the changes.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "checkers/invariants/transaction_watch.h"
#include "harness/systems/broker/monitors/changed_partitions.h"
#include "harness/systems/broker/monitors/monitor.h"

namespace faultline::harness {

class TransactionMonitor final : public Monitor {
 public:
  explicit TransactionMonitor(WatchedCluster& cluster);

  void tick(RunningServers servers) override;

 private:
  void follow_partitions(RunningServers servers);
  bool read_coordinators(RunningServers servers, const metadata::TopicImage& topic,
                         std::vector<checkers::CoordinatedTransaction>& coordinated) const;
  bool is_stable() const;

  ChangedPartitions changes_{cluster_};
  std::map<TopicIdPartition, std::vector<checkers::OpenTransaction>> open_;  // None is empty.
  std::set<TopicIdPartition> incomplete_;  // These lack a leader, or a replica that is in sync.
  checkers::TransactionWatch watch_;
  std::int64_t applied_ = 0;  // The position of the newest metadata seen so far.
};

}  // namespace faultline::harness
