// Inspects a broker's logs and checks the white-box invariants
// (checkers/invariants/log_invariants.h).
//
// There are two checks. The cheap check reads only the marks (log start, watermark, ends), many
// times a second. The full check reads every batch whenever a broker has recovered, including after
// a last power loss at the end. It also verifies what matters most after a power loss: if a topic
// syncs before it acknowledges, every acknowledged record must still be there, with the same
// content.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "broker/node/broker.h"
#include "broker/replica/trace_points.h"
#include "checkers/invariants/compaction_invariants.h"
#include "checkers/invariants/log_invariants.h"
#include "checkers/invariants/producer_invariants.h"
#include "harness/systems/broker/broker_state.h"
#include "harness/systems/broker/monitors/logs/restart_monitor.h"

namespace faultline::harness {

/// Compares what a replica remembers of its producers with `logged`, their batches in its log.
void compare_producers(BrokerState& state, std::int32_t node, const Partition& partition,
                       std::vector<checkers::NumberedBatch> logged);

class LogMonitor {
 public:
  explicit LogMonitor(BrokerState& state) : state_(state), restarts_(state) {}

  /// Returns the monitor for the log state that must survive a restart.
  RestartMonitor& restarts() { return restarts_; }

  /// Checks the marks. Does not suspend.
  void check(std::uint64_t incarnation, Broker& broker);
  /// Checks the marks of one partition. Does not suspend.
  void check_one(std::int32_t node, std::uint64_t incarnation,
                 const std::shared_ptr<Partition>& partition);
  /// Runs the full check. Suspends: reads all logs.
  /// Requires: the call runs on a fiber of the broker's node before the broker starts serving, so
  /// that nothing is appended meanwhile.
  void check_all(std::uint64_t incarnation, Broker& broker);

  /// Forgets the logs of a node that has lost its disk, so that its new logs are not compared with
  /// them.
  void forget(std::int32_t node) {
    std::erase_if(last_whole_, [&](const auto& entry) { return entry.first.first == node; });
    restarts_.wiped(node);
  }
  /// Checks the producer state of the logs. Suspends: reads all logs.
  /// Requires: called on a fiber of the broker's node; nothing is appended meanwhile.
  void check_producers(Broker& broker);
  /// Checks a refusal that the broker has just traced (partition.out_of_order). Does not suspend.
  void check_refusal(Broker& broker, const BatchOutOfOrder& batch);

  std::uint64_t checks() const { return checks_; }
  /// The full contents of a replica at its last recovery. RecoveredLogs is keyed by topic,
  /// partition and node id.
  struct Recovered {
    std::int64_t log_start = 0;
    std::int64_t log_end = 0;
    std::vector<checkers::RecordAt> records;
    std::optional<checkers::CompactedReplica> compacted{};
  };
  using RecoveredLogs = std::map<Uuid, std::map<std::int32_t, std::map<std::int32_t, Recovered>>>;
  const RecoveredLogs& recovered() const { return recovered_; }

  /// Returns the number of acknowledged records that were looked up in a log.
  std::uint64_t records_looked_up() const { return records_looked_up_; }

 private:
  struct Contents {
    std::vector<checkers::BatchSnapshot> batches;
    std::vector<checkers::RecordAt> records;
    std::vector<checkers::NumberedBatch> numbered;
    std::vector<protocol::BatchView> views;
    bool whole = false;  // Whether the log was read to its end.
  };

  void forget_taken_away(std::int32_t node);
  void compare(checkers::PartitionSnapshot snapshot);
  static Contents read(Partition& partition);

  void verify_acknowledged(const Partition& partition, const checkers::PartitionSnapshot& now,
                           const Recovered& log);

  BrokerState& state_;
  struct Marks {
    std::weak_ptr<Partition> replica;  // A replica that is removed and added again counts as new.
    checkers::PartitionSnapshot snapshot;
    std::uint64_t times_started_over = 0;
  };
  using Replica = std::pair<std::int32_t, checkers::Subject>;  // A node and a partition.
  std::map<Replica, Marks> last_marks_;
  std::map<Replica, checkers::PartitionSnapshot> last_whole_;
  RecoveredLogs recovered_;
  RestartMonitor restarts_;
  std::uint64_t checks_ = 0;
  std::uint64_t records_looked_up_ = 0;
};

/// Returns whether the producer state of the partition may lack what its batches show.
bool has_expired_producers(const BrokerState& state, const Partition& partition);

}  // namespace faultline::harness
