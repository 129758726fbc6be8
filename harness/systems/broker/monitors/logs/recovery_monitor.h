// Reads every batch of a broker's logs whenever the broker has recovered, also after the last power
// loss (checkers/invariants/log_invariants.h). It verifies what matters most after a power loss: if
// a topic syncs before it acknowledges, every acknowledged record must still be there, with the
// same content. When the clients have ended, it compares the producer state with the batches.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "checkers/invariants/compaction_invariants.h"
#include "checkers/invariants/log_invariants.h"
#include "harness/systems/broker/monitors/logs/log_events.h"
#include "harness/systems/broker/monitors/metadata/moved_replicas.h"
#include "harness/systems/broker/monitors/monitor.h"

namespace faultline::harness {

class RecoveryMonitor final : public Monitor {
 public:
  /// The full contents of a replica at its last recovery.
  struct Recovered {
    std::int64_t log_start = 0;
    std::int64_t log_end = 0;
    std::vector<checkers::RecordAt> records;
    std::optional<checkers::CompactedReplica> compacted{};
  };
  using RecoveredByNode = std::map<std::int32_t, Recovered>;

  RecoveryMonitor(WatchedCluster& cluster, MovedReplicas& moved, const LogEvents& events)
      : Monitor(cluster), moved_(moved), events_(events) {}

  void read_recovered(const BrokerHost& host, Broker& broker) override;
  void read_at_rest(Env& env, Broker& broker) override;
  void wiped(const BrokerHost& host) override;

  const std::map<TopicIdPartition, RecoveredByNode>& recovered() const { return recovered_; }
  std::uint64_t checks() const { return checks_; }
  /// Returns the number of acknowledged records that were looked up in a log.
  std::uint64_t records_looked_up() const { return records_looked_up_; }

 private:
  void check_log(const BrokerHost& host, Partition& partition);
  void verify_acknowledged(const Partition& partition, const checkers::PartitionSnapshot& now,
                           const Recovered& log);
  void compare(checkers::PartitionSnapshot now);

  MovedReplicas& moved_;
  const LogEvents& events_;
  /// The batches of each log at its last recovery, by node and partition.
  std::map<std::pair<std::int32_t, checkers::Subject>, checkers::PartitionSnapshot> last_whole_;
  std::map<TopicIdPartition, RecoveredByNode> recovered_;
  std::uint64_t checks_ = 0;
  std::uint64_t records_looked_up_ = 0;
};

}  // namespace faultline::harness
