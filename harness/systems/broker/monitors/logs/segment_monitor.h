// SegmentMonitor reads the segment files of one broker from the simulated disk, without the
// broker's help and in no simulated time. It compares them with what each log counts as durable
// (checkers/invariants/durability.h) and has derived (checkers/invariants/derived_log.h).
//
// A log whose files a fault has damaged is left out, because its files are no longer the truth.
#pragma once

#include "checkers/invariants/derived_log.h"
#include "harness/systems/broker/monitors/logs/disk_monitors.h"
#include "harness/systems/broker/monitors/logs/log_events.h"

namespace faultline::harness {

/// It lives as long as the broker's process. No function suspends.
class SegmentMonitor {
 public:
  static constexpr bool needs_broker_role = true;

  /// Checks the logs that recovery has just opened.
  SegmentMonitor(WatchedCluster& cluster, const BrokerHost& host, Broker& broker,
                 DiskClaims& claims, const LogEvents& events);

  /// The trace points at which a log makes a claim or has changed its files.
  static std::vector<const TracePoint*> points();
  /// Requires: the broker is emitting this event, which is one of points().
  void take(const sim::TraceEvent& traced);

 private:
  struct ReadFile {
    SegmentPtr::weak_type segment;
    std::uint64_t cuts = 0;
    std::uint64_t bytes = 0;
  };
  struct Replica {
    std::weak_ptr<const Partition> partition;
    std::string root;  // The prefix of its paths on the node's disk.
    checkers::RebuiltLog model;
    std::vector<ReadFile> files{};
    std::int64_t claimed_end = 0;
    std::size_t compare_at = 0;  // The number of batches at which the next full comparison is due.
    std::string path_buffer{};

    /// Returns the path on the node's disk, which is valid until the next call.
    std::string_view on_disk(const std::string& path) {
      return root.empty() ? path : path_buffer.assign(root).append(path);
    }
  };

  Replica replica_for(const Partition& partition) const;
  void check_recovered();
  void check_closed();
  Replica* replica_of(std::string_view directory);
  void check_log(Replica& replica, const Partition& partition);
  bool read_files(Replica& replica, const Partition& partition);
  void check_durable(Replica& replica, const PartitionLog& log);
  void check_removals(Replica& replica, const PartitionLog& log);
  void check_extent(const Partition& partition);
  void check_epoch_file(const Replica& replica, const Partition& partition);
  void compare(const Replica& replica, const Partition& partition);
  void report(std::optional<checkers::Finding> finding);

  BrokerState& state_;
  const DamageLedger& damage_;
  DurabilityMonitor& durability_;
  const LogEvents& events_;
  const sim::NodeId node_;
  const Broker& broker_;
  const Disk* const first_disk_;
  const std::string second_root_;  // The folder of the second data directory on the node's disk.
  std::map<std::string, Replica, std::less<>> replicas_;  // By directory.
};

}  // namespace faultline::harness
